package io.weirlog.client;

/// The change of the feature level in a cluster upgrade.
///
/// @param before the level before the upgrade
/// @param level the level after the upgrade; for a dry run, the level that it would reach
public record FeatureUpgrade(int before, int level) {}
