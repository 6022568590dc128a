package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.Optional;

/// Facts about a log that its opener knows, and its directory may not.
///
/// @param firstEpoch begins if the log has to be made, without further syncs
/// @param watermark a saved high watermark, so the end of a batch
/// @param isSynced whether the log was durable up to the watermark, although `synced-offset` may lag. Damage before it
///     is then no torn end, and is not cut
public record LogHints(Optional<LeaderEpoch> firstEpoch, Offset watermark, boolean isSynced) {
    public static final LogHints NONE = new LogHints(Optional.empty(), Offset.ZERO, false);
}
