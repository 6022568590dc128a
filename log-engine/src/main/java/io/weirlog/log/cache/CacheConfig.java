package io.weirlog.log.cache;

import io.weirlog.memory.FixedPool;

/// The limits of an [ArchiveCache].
///
/// @param bytesMax the maximum size of the blocks on disk; a larger block is cached alone
/// @param memoryBytesMax the maximum size of the manifests, footers and results of searches on the heap
/// @param readAheadBlocks downloaded ahead of each reader while the cache has spare room
/// @param holdMillis how long a new block is kept for the reader that needed it, even if others wait for room
/// @param retryMillis how long readers get a download's failure before it is tried again
/// @param deadlineMillis how long readers wait for a download; it is renewed while the queue ahead of it advances
public record CacheConfig(
        long bytesMax,
        long memoryBytesMax,
        int readAheadBlocks,
        long holdMillis,
        long retryMillis,
        long deadlineMillis) {
    public static CacheConfig of(long bytesMax) {
        return new CacheConfig(bytesMax, FixedPool.ARCHIVE_INDEXES.bytesMax(), 4, 2_000, 1_000, 20_000);
    }
}
