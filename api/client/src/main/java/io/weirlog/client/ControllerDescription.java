package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.time.Duration;
import java.util.Optional;

/// A controller's state, as seen by the responding controller.
///
/// @param address where the other controllers reach it, "host:port"
/// @param joining whether it is still catching up before it becomes a voter
/// @param progress known to the active controller only
public record ControllerDescription(BrokerId node, String address, boolean joining, Optional<Progress> progress) {
    /// @param matchEnd one past the last log entry that the controller is known to have
    /// @param lagEntries how many entries it is not known to have
    /// @param sinceLastContact the time since its last response
    public record Progress(long matchEnd, long lagEntries, Duration sinceLastContact) {}
}
