package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.Optional;

/// Facts about a log that its opener knows, and its directory may not.
///
/// @param firstEpoch the epoch in which a newly created log starts, which saves separate syncs
/// @param watermark the end of a batch that was written completely: a saved high watermark, or where the log ended
///     earlier in this process. A [WrongBit] before it is not cut
/// @param prefix what is known of the batches before the watermark
/// @param keepsDamagedEnd whether a wrong bit in the newest batches fails the opening ([LogOpenFailure.DamagedEnd]).
///     Otherwise it is cut like a torn end
/// @param room the account that the log charges
/// @param trash keeps the log's deleted records, also those of a deletion that a crash has interrupted
public record LogHints(
        Optional<LeaderEpoch> firstEpoch,
        Offset watermark,
        Prefix prefix,
        boolean keepsDamagedEnd,
        LogRoom room,
        LogTrash trash) {
    public static final LogHints NONE = new LogHints(Optional.empty(), Offset.ZERO, Prefix.MAY_BE_TORN, false);

    public LogHints(Optional<LeaderEpoch> firstEpoch, Offset watermark, Prefix prefix, boolean keepsDamagedEnd) {
        this(firstEpoch, watermark, prefix, keepsDamagedEnd, LogRoom.UNLIMITED, LogTrash.NONE);
    }

    public LogHints withTrash(LogTrash used) {
        return new LogHints(firstEpoch, watermark, prefix, keepsDamagedEnd, room, used);
    }

    public LogHints withRoom(LogRoom used) {
        return new LogHints(firstEpoch, watermark, prefix, keepsDamagedEnd, used, trash);
    }

    public enum Prefix {
        /// A power failure may have torn the batches.
        MAY_BE_TORN,
        /// This process has written or recovered the batches, so damage among them is not a torn write.
        WRITTEN,
        /// The batches were durable, although `synced-offset` may lag. Damage among them is not a torn write either.
        SYNCED
    }
}
