package io.weirlog.cli.conformance;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A behaviour required of every client, as defined by a file in api/conformance/scenarios.
///
/// @param about a one-line description of the behaviour
/// @param topic the topic to create before the first step
/// @param needs a feature that the driver must announce; older drivers may not survive its commands
/// @param disturbs whether nodes are stopped: such a scenario runs after the others, with all drivers together
public record Scenario(
        String name,
        String about,
        Optional<TopicPlan> topic,
        Optional<String> needs,
        boolean disturbs,
        List<Step> steps) {
    public Scenario {
        steps = List.copyOf(steps);
    }

    /// @param leader the leader of all partitions, or empty for any broker
    record TopicPlan(int partitions, Optional<Integer> leader, Map<String, String> configs) {
        TopicPlan {
            configs = Map.copyOf(configs);
        }
    }
}
