package io.weirlog.server.status;

import io.weirlog.log.LogTier;
import io.weirlog.replication.directory.DirectoryAdvice;
import io.weirlog.replication.partition.PartitionView;
import java.util.regex.Pattern;

/// Reads the facts that brokers report only as text. Released brokers send these words, so they must not change.
public final class ReportedWords {
    private ReportedWords() {}

    /// Returns whether a replica has failed with its data directory, for brokers that do not set the field for that.
    static boolean blameOwnDirectory(String failure) {
        return failure.contains(PartitionView.Failed.WRITE_FAILED)
                || failure.contains(PartitionView.Failed.DIRECTORY_FAILED);
    }

    /// Returns whether a failure names the directory or a file in it. `/disk1` is only a prefix of `/disk10`.
    public static boolean nameDirectory(String failure, String directory) {
        return Pattern.compile("(?<![\\w./-])" + Pattern.quote(directory) + "(?![\\w.-])")
                .matcher(failure)
                .find();
    }

    /// Returns whether a directory, or a replica in it, is offline because the journal cannot be replayed.
    public static boolean blameJournal(String failure) {
        return failure.contains(DirectoryAdvice.JOURNAL_NOT_REPLAYED);
    }

    /// Returns whether a leader has refused a read because the earlier records belong to a newer head.
    public static boolean awaitNewerHead(String refusal) {
        return refusal.contains(LogTier.NEWER_HEAD_AWAITED);
    }
}
