/// Starts, wires and stops a node. Begin with [Node], then [NodeMetadata], [NodeBroker] and [BrokerServices]. No other
/// package of the server depends on this one.
///
/// These threads appear in thread dumps and in log messages, with the prefix `weirlog-`:
///
/// | Thread | Work |
/// |---|---|
/// | `client` | the connections of gRPC and Kafka clients; validating batches; short turns of coordinators |
/// | `http` | the connections of the HTTP port, or of the schema registry's port |
/// | `shard-N` | the turns of a shard that no other thread took, and large appends |
/// | `sync-N` | the syncs of a data directory's files, and the checkpoints of its journal |
/// | `journal` | the syncs of a data directory's journal, and the turns of small appends between them |
/// | `replica`, `following` | the leader's and the follower's ends of replication streams |
/// | `stream-N` | followers' backlogs; streams that ran out of credit; with several disks, all streams to followers |
/// | `read-N` | clients' reads of bytes that are not in the page cache |
/// | `open-N`, `logs-N` | opening logs at a start; other work on logs that waits for the disk |
/// | `cleaner-N` | compaction |
/// | `compress-N` | converting the batches of Kafka's producers to their topic's compression |
/// | `janitor` | periodic work, such as checkpoints, retention and the trash; moves between disks |
/// | `controller`, `rebalancer`, `recovery` | the active controller's timers, rebalances and comparisons of logs |
/// | `clock-watch` | comparing the clocks, on a controller without a broker |
/// | `relay-timer` | a broker's periodic checks that never block, such as probes of links; retries |
/// | `life` | a broker's heartbeats |
/// | `checkpoint`, `sweep` | the archive's checkpoints, and the deletion of its unused objects |
/// | `archive`, `archive-probe` | the archive's timers, and the checks of its marker |
/// | `upload-N`, `download-N`, `verify-N` | leaders' uploads, downloads for readers, and checks of archived objects |
/// | `access`, `audit` | rechecking the logins and rights of open streams; writing the audit trail |
/// | `tls-watch`, `token-watch` | reading changed certificates and token files |
/// | `disk-watchdog`, `disk-probe` | the deadlines of reads, writes and syncs |
/// | `disk-ballast` | making and releasing a disk's ballast |
///
/// A few threads have no prefix. `metadata-feed` delivers changes of the metadata to the rest of the node,
/// `metadata-watch` checks a voter's elections and connections, and `request-deadlines` ends requests that time out.
///
/// [io.weirlog.scheduler.Scheduler] aligns frequent tasks to a tick of 100 ms, so tasks that share a thread share its
/// wake-ups. A task that may block needs a thread of its own.
@NullMarked
package io.weirlog.server.node;

import org.jspecify.annotations.NullMarked;
