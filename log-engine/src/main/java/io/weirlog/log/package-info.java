/// One partition's log on disk. Begin with [PartitionLog]: one owner thread appends, and any thread reads and syncs.
/// All file access goes through [io.weirlog.log.storage.Storage].
///
/// The package is flat so that its internals need not be public. Its parts:
///
/// | Subject | Begin with | Then |
/// |---|---|---|
/// | shared state | [LogView] | [LogState], [LogContext], [LogConfig] |
/// | segments, indexes | [Segment] | [LiveIndexes], [SegmentIndexes], [SegmentLookup], [LogFileNames] |
/// | appending | [LogAppender] | [BatchValidator], [WriteGroup] |
/// | syncing | [LogSyncer] | [SharedSync], [SyncedOffsetFile] |
/// | reading | [LogReader] | [SliceSearch], [LogSlice], [FreshWrites], [LogTimes] |
/// | opening, recovery | [LogRecovery] | [NewLog], [UncleanStart], [CleanShutdownMarker] |
/// | epochs, truncation | [EpochHistory] | [LogCuts], [LogTruncator] |
/// | producers, transactions | [LogProducers] | [ProducerTable], [ProducerAdmission], [TransactionIndex] |
/// | retention | [LogRetention] | [RetentionPolicy], [RetentionClock] |
/// | the trash | [LogTrash] | [TrashRule], [TrashReader], [DeletedLog], [LogErasure] |
/// | compaction | [LogCompaction] | [LogCleaner], [Compactor], [BatchFilter], [SegmentSwap] |
/// | damage | [LogRepair] | [LogScrub], [SegmentRepair], [DamagedLog] |
///
/// A log keeps heap copies of its newest small writes ([FreshWrites]). With `durability=page-cache` it begins to make
/// them only after a follower or a client has read to its end. The journal, followers' live records and clients use the
/// copies. Followers' backlogs, uploads, repairs, the scrubber and a coordinator's replay read the file, so that they
/// find damage on the disk ([ReadSource]).
///
/// Bytes that come from the disk may be damaged. A read that misses the page cache marks the whole rest of its segment
/// as not validated, because the kernel reads ahead. A segment that has batches when it is opened is marked too.
/// Kafka's Fetch validates marked bytes before it sends them ([LogSlice#validateLoaded]). Each batch that it
/// sends was thus appended or validated by this process, so a segment knows whether it has batches that lack records
/// ([LogSlice#mayLackRecords]).
@NullMarked
package io.weirlog.log;

import org.jspecify.annotations.NullMarked;
