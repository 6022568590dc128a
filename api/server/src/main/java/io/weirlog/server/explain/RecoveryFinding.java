package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.controller.RecoveryStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A recovery from metadata that went back is open.
public record RecoveryFinding(Optional<Since> since, List<BrokerId> waitingFor, int conflicts) implements Finding {
    public static Optional<RecoveryFinding> of(MetadataImage image) {
        if (!image.isRecovering()) {
            return Optional.empty();
        }
        var status = RecoveryStatus.of(image);
        var since = Since.exactly(Instant.ofEpochMilli(status.recovery().cause().atMillis()));
        return Optional.of(new RecoveryFinding(
                Optional.of(since), status.waitingFor(), status.conflicts().size()));
    }
}
