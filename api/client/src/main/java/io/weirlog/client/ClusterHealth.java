package io.weirlog.client;

import java.util.List;

/// How a cluster is doing.
///
/// @param problems the problems, most severe first; empty for a healthy cluster
/// @param notices informational messages, for example that access control is off
public record ClusterHealth(List<HealthProblem> problems, List<String> notices) {
    public ClusterHealth {
        problems = List.copyOf(problems);
        notices = List.copyOf(notices);
    }
}
