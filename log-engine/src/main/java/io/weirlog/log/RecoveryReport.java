package io.weirlog.log;

import java.util.List;
import java.util.Optional;

/// The result of recovering a log when it was opened.
///
/// @param clean whether the log had been closed properly, so that nothing needed to be checked
/// @param skipped the offsets that recovery points have spared from the scan
/// @param scannedBytes how much was read and checked against its CRCs
/// @param cutBytes the size of the truncated torn tail, which never includes synced bytes
/// @param cutReason why the tail was truncated; empty if it was not
/// @param foreignFiles names in the directory that are not of this log and were left alone
public record RecoveryReport(
        boolean clean,
        Optional<OffsetRange> skipped,
        long scannedBytes,
        long cutBytes,
        String cutReason,
        List<String> foreignFiles) {}
