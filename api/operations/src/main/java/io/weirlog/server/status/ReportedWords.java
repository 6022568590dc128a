package io.weirlog.server.status;

import io.weirlog.log.LogTier;
import java.util.regex.Pattern;

/// Reads the facts that brokers report only as text.
public final class ReportedWords {
    private ReportedWords() {}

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
