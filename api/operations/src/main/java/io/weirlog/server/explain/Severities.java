package io.weirlog.server.explain;

import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.finding.QueueFinding;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.FindingSeverity;
import java.util.Set;

/// Rates findings. A kind that is not listed is a warning.
public final class Severities {
    private static final Set<FindingKind> CRITICAL = Set.of(
            FindingKind.FINDING_KIND_NO_ACTIVE_CONTROLLER,
            FindingKind.FINDING_KIND_DIRECTORY_FULL,
            FindingKind.FINDING_KIND_TOO_FEW_IN_SYNC,
            FindingKind.FINDING_KIND_READS_FAIL,
            FindingKind.FINDING_KIND_QUOTA_FULL,
            FindingKind.FINDING_KIND_NO_COORDINATOR,
            FindingKind.FINDING_KIND_QUEUE_PARTITION_UNREADABLE);
    private static final Set<FindingKind> NOTICES = Set.of(
            FindingKind.FINDING_KIND_BROKER_EMPTY,
            FindingKind.FINDING_KIND_VERSIONS_DIFFER,
            FindingKind.FINDING_KIND_APPEND_TIMES,
            FindingKind.FINDING_KIND_GROUP_REBALANCES,
            FindingKind.FINDING_KIND_TRANSACTION_OPEN);

    private Severities() {}

    public static FindingSeverity of(Finding finding) {
        var kind = FindingTexts.of(finding).kind();
        if (CRITICAL.contains(kind)
                || (finding instanceof ClusterFinding.CertificateEnds certificate
                        && certificate.hasEnded()
                        // An expired authority may be left over from a change, and sign nothing in use.
                        && !certificate.isAuthority())
                || (finding instanceof PartitionFinding partition && PartitionCauses.isUnserved(partition))
                || (finding instanceof PartitionFinding.Damaged damaged
                        && !damaged.damage().lost().isEmpty())) {
            return FindingSeverity.FINDING_SEVERITY_CRITICAL;
        }
        return NOTICES.contains(kind) || finding instanceof QueueFinding.DeletedLetters
                ? FindingSeverity.FINDING_SEVERITY_NOTICE
                : FindingSeverity.FINDING_SEVERITY_WARNING;
    }
}
