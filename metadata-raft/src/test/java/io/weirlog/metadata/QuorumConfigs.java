package io.weirlog.metadata;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/// Configurations of quorums for tests.
public final class QuorumConfigs {
    private QuorumConfigs() {}

    /// Returns the configuration of a single-node quorum that listens on any free port of localhost.
    public static QuorumConfig single(Path directory, UUID clusterId, BrokerId nodeId) {
        var anyPort = new Endpoint("localhost", 0);
        return new QuorumConfig(
                directory,
                clusterId,
                nodeId,
                List.of(new QuorumConfig.Voter(nodeId, anyPort)),
                anyPort,
                QuorumConfig.Tuning.DEFAULT);
    }
}
