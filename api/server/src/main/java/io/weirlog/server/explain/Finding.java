package io.weirlog.server.explain;

import java.util.Optional;

/// Something that is so, with what is known of its cause. [Words] says it.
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
    /// Empty if nobody knows.
    Optional<Since> since();
}
