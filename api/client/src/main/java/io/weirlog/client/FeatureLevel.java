package io.weirlog.client;

import java.util.List;

/// A feature level that [Admin#upgradeCluster] can enable.
///
/// @param changes the user-visible changes, one sentence each
public record FeatureLevel(int level, List<String> changes) {
    public FeatureLevel {
        changes = List.copyOf(changes);
    }
}
