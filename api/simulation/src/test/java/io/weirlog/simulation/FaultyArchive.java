package io.weirlog.simulation;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.replication.partition.PartitionView;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Replaces calls of the archive for [ArchiveBugPatches]. The first argument is the object that was called.
public final class FaultyArchive {
    private FaultyArchive() {}

    public static Offset logEnd(Object view) {
        return ((PartitionView.Leading) view).log().logEndOffset();
    }

    public static void saveNothing(Object schemas) {}

    public static boolean hasNoTime(Object request) {
        return false;
    }

    public static Optional<String> noFolder(Object image) {
        return Optional.empty();
    }

    public static long never(Object config) {
        return Long.MAX_VALUE;
    }

    public static boolean isExempt(Object config) {
        return true;
    }

    public static RandomGenerator unchanging(Object ports) {
        return () -> 0;
    }

    public static List<DeletedArchive> noTopics(Object table) {
        return List.of();
    }

    public static long wholeLog(Object log, Offset from) {
        return ((PartitionLog) log).sizeBytes();
    }

    public static Optional<ArchiveHead> noHead(Object log, Offset offset) {
        return Optional.empty();
    }
}
