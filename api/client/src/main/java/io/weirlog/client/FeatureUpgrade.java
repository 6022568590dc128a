package io.weirlog.client;

/// What an upgrade of the cluster did to its feature level.
///
/// @param before the level before the upgrade
/// @param level the level after the upgrade; for a dry run, the level that it would reach
public record FeatureUpgrade(int before, int level) {}
