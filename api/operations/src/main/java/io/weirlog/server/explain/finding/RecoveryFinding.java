package io.weirlog.server.explain.finding;

import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.Optional;

/// The cluster is recovering from a rollback of its metadata.
///
/// @param resumeReason why `archive resume` should run before the recovery is ended
public record RecoveryFinding(
        Optional<Since> since, List<BrokerId> waitingFor, int conflicts, Optional<String> resumeReason)
        implements Finding {}
