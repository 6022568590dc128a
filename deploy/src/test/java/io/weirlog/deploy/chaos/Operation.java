package io.weirlog.deploy.chaos;

import io.weirlog.deploy.Tool;
import java.util.List;

/// The procedures that [Operations] carries out.
enum Operation implements Kind {
    /// From the latest release. Only a run's first step can be one.
    UPGRADE,
    ROLLING_RESTART,
    ADDED_AND_DRAINED_BROKER,
    REPLACED_VOTER,
    EVACUATED_DISK,
    MORE_PARTITIONS,
    RESTORED_TOPIC,
    UNDONE_MISTAKE,
    TENDED_QUEUE,
    NEW_CERTIFICATES,
    NEW_PASSWORD,
    WITHDRAWN_RIGHT;

    @Override
    public List<Tool> needs() {
        return this == UPGRADE ? List.of(Tool.RELEASED_VERSION) : List.of();
    }
}
