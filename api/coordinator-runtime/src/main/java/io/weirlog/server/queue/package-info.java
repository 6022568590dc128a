/// Work queues for every protocol: their coordinators, the offers of partition leaders, and the reading of leased
/// records. Begin with [Queues].
///
/// A job takes this path:
///
/// ```
/// partition's leader ── offers ranges ──► coordinator ◄── settles, takes ──► worker's broker ◄──► worker
///         └───────────── records, unless that broker has a replica ───────────────►┘
/// ```
///
/// 1. The coordinator asks each partition's leader for the next records, but looks only a limited distance ahead
///    ([Offers]). The leader answers with runs of consecutive offsets ([LocalOffers], [RunScan]).
/// 2. In one decision, a worker's *take* settles its earlier jobs and leases new ones. The coordinator answers when the
///    lease is committed. If the coordinator moves, the worker's broker repeats the take under the same id, and gets
///    the same leases.
/// 3. The worker's broker reads the leased records ([LeasedRecords]). The coordinator notices a truncation only when it
///    next asks the leader for offsets. Until then, this read leaves out each record whose leader epoch differs from
///    the lease's.
/// 4. The package `grpc.queue` delivers the jobs, each with a receipt. Kafka's clients get them as a share group.
@NullMarked
package io.weirlog.server.queue;

import org.jspecify.annotations.NullMarked;
