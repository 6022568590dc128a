package io.weirlog.deploy.cluster;

/// Something that users have set up with the release, and that must keep working through [RollingUpgradeTest]. Its
/// constructor runs while all nodes have the release.
interface Holdover {
    /// Runs whenever a node has changed its version, and after the raise of the feature level.
    default void use() {}

    /// Runs once, right after the raise. It may begin work that takes time.
    default void raised() {}

    /// Runs last, when the loads have stopped.
    void finish();
}
