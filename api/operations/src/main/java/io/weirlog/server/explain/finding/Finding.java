package io.weirlog.server.explain.finding;

import java.util.Optional;

/// An observed condition, with the known facts about its cause. [FindingTexts] turns it into text.
public sealed interface Finding
        permits AccessFinding,
                ArchiveFinding,
                ClusterFinding,
                GroupFinding,
                HealFinding,
                PartitionFinding,
                QueueFinding,
                QuotaFinding,
                RecoveryFinding,
                SetupFinding,
                ThrottleFinding,
                TransactionFinding {
    /// Returns when the condition began, or empty if that is unknown.
    Optional<Since> since();
}
