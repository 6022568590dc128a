package io.weirlog.client;

import java.util.List;

/// What a raise of the feature level would do now.
///
/// @param upgrade the present level, and the one that the cluster would reach
/// @param newer the levels above the cluster's that the responding node knows, in ascending order
/// @param notes what the raise means for this cluster's topics and its trash
/// @param refusals why the raise is not possible now; empty if it is
public record UpgradeCheck(
        FeatureUpgrade upgrade, List<FeatureLevel> newer, List<String> notes, List<String> refusals) {
    public UpgradeCheck {
        newer = List.copyOf(newer);
        notes = List.copyOf(notes);
        refusals = List.copyOf(refusals);
    }
}
