package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.controller.RecoveryStatus;
import io.weirlog.server.status.BrokerReports;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The cluster is recovering from a rollback of its metadata.
///
/// @param resumeReason why `archive resume` should run before the recovery is ended
public record RecoveryFinding(
        Optional<Since> since, List<BrokerId> waitingFor, int conflicts, Optional<String> resumeReason)
        implements Finding {
    public static Optional<RecoveryFinding> of(Snapshot snapshot) {
        var image = snapshot.image();
        if (!image.isRecovering()) {
            return Optional.empty();
        }
        var status = RecoveryStatus.of(image);
        var since = Since.exactly(Instant.ofEpochMilli(status.recovery().cause().atMillis()));
        return Optional.of(new RecoveryFinding(
                Optional.of(since),
                status.waitingFor(),
                status.conflicts().size(),
                resumeReason(image, snapshot.answers())));
    }

    /// Returns why `archive resume` must run now: after the recovery, readers no longer wait for unlisted records (A7).
    public static Optional<String> resumeReason(MetadataImage image, BrokerReports.Answers answers) {
        if (image.pausesWrites()) {
            return Optional.of("Writes to archived topics are paused, because archive resume has not finished");
        }
        boolean isDue = image.isRecovering()
                && answers.reports().stream()
                        .map(report -> report.vitals().archive())
                        .anyMatch(archive -> archive.getAwaitsNewerHead()
                                || archive.getBroker().getFolderTaken());
        return isDue ? Optional.of("The archive may have records that these metadata do not list") : Optional.empty();
    }
}
