package io.weirlog.server.explain.finding;

import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.Optional;

/// A broker works, but is not set up like the others.
public sealed interface SetupFinding extends Finding {
    BrokerId broker();

    @Override
    default Optional<Since> since() {
        return Optional.empty();
    }

    /// @param key the setting of the port
    /// @param others the brokers that have the port
    public record ListenerMissing(BrokerId broker, String key, List<BrokerId> others) implements SetupFinding {}

    /// A broker has less than half of its share of the replicas.
    ///
    /// @param mean the replicas of an average broker
    public record Underused(BrokerId broker, int replicas, int mean) implements SetupFinding {}
}
