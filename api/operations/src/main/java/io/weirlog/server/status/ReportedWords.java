package io.weirlog.server.status;

import io.weirlog.log.LogTier;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.status.ReplicaReport.End;
import java.util.regex.Pattern;

/// Reads the facts that brokers report only as text. Released brokers send these words, so they must not change.
public final class ReportedWords {
    private static final String JOURNAL_NOT_REPLAYED = "its journal cannot be replayed";

    private ReportedWords() {}

    /// Classifies the failure of a replica on a broker before 0.6.0.
    static End end(String failure) {
        if (failure.contains(PartitionView.Failed.WRITE_FAILED)
                || failure.contains(PartitionView.Failed.DIRECTORY_FAILED)) {
            return End.DIRECTORY;
        }
        return failure.contains(JOURNAL_NOT_REPLAYED) ? End.JOURNAL : End.REPAIR;
    }

    /// Reads the "path: reason" of a broker before 0.6.0.
    public static FailedDirectory directory(String text) {
        var parts = text.split(": ", 2);
        var reason = parts.length > 1 ? parts[1] : "a read or write has failed";
        return new FailedDirectory(parts[0], reason, reason.startsWith(JOURNAL_NOT_REPLAYED));
    }

    /// Returns whether a failure names the directory or a file in it. `/disk1` is only a prefix of `/disk10`.
    public static boolean nameDirectory(String failure, String directory) {
        return Pattern.compile("(?<![\\w./-])" + Pattern.quote(directory) + "(?![\\w.-])")
                .matcher(failure)
                .find();
    }

    /// Returns whether a leader has refused a read because the earlier records belong to a newer head.
    public static boolean awaitNewerHead(String refusal) {
        return refusal.contains(LogTier.NEWER_HEAD_AWAITED);
    }
}
