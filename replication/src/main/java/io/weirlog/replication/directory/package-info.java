/// A broker's data directories. Begin with [DataDirectories], which places partitions and knows failed directories.
///
/// [HighWatermarkCheckpoint], [DirectoryGenerations] and [FailedSyncs] store what the next start has to know.
/// [TimedStorage] and [DiskWatch] detect a disk that hangs.
@NullMarked
package io.weirlog.replication.directory;

import org.jspecify.annotations.NullMarked;
