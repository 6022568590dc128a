package io.weirlog.mirror.role;

import io.weirlog.mirror.site.Site;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// What `weirlog mirror status` shows.
///
/// @param role `primary`, `demoted` or `standby`
/// @param problems sentences; with any of them the command exits with 1
/// @param notes sentences that need no action
public record MirrorStatus(
        String role, Optional<Instant> recoveryPoint, List<Topic> topics, List<String> problems, List<String> notes) {
    /// @param state `following`, `stopped` or `orphaned`
    public record Topic(String name, String state, String reason, long missedOffsets) {}

    /// Blocks.
    public static MirrorStatus read(Site site, Duration lagMax) {
        throw new UnsupportedOperationException();
    }
}
