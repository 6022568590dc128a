package io.weirlog.log;

import java.io.IOException;
import java.util.List;

/// `<base offset>.scan`: an empty file that names the segment at which an unfinished recovery began (L3).
///
/// A recovery that meets damage may raise the synced offset into a later segment. Without the marker, the next one
/// would skip the damage and the unscanned segments that follow it.
final class ScanMarker {
    private ScanMarker() {}

    static void write(LogContext context, long baseOffset) throws IOException {
        context.storage()
                .openForWrite(context.segmentFile(baseOffset, LogFileNames.SCAN))
                .close();
        context.storage().syncDirectory(context.directory());
    }

    /// Needs no sync: a marker that comes back only repeats the scan.
    static void delete(LogContext context, List<Long> baseOffsets) throws IOException {
        for (var baseOffset : baseOffsets) {
            context.storage().delete(context.segmentFile(baseOffset, LogFileNames.SCAN));
        }
    }
}
