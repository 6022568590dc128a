package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.Optional;

/// The state of the controller quorum, which stores the metadata.
///
/// @param active the active controller; empty if there is none
/// @param term the current Raft term
/// @param logEnd one past the last entry of the metadata log
/// @param commitEnd one past the last entry that is committed
public record ControllersDescription(
        Optional<BrokerId> active, long term, long logEnd, long commitEnd, List<ControllerDescription> controllers) {
    public ControllersDescription {
        controllers = List.copyOf(controllers);
    }
}
