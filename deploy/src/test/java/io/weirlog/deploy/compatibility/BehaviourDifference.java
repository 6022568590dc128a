package io.weirlog.deploy.compatibility;

import java.util.List;
import java.util.Optional;

/// A deliberate difference from the behaviour of the latest release. `CHANGELOG.md` names each one.
record BehaviourDifference(Cause cause, String reason, List<Change> changes) {
    enum Cause {
        /// Today's library or command, with any node.
        CLIENT,
        /// Today's node, at any feature level.
        NODE,
        /// Today's node, at the newest feature level.
        NEWEST_LEVEL
    }

    /// A changed result.
    ///
    /// @param name the end of the result's name
    record Change(String name, String then, String now) {}

    static final List<BehaviourDifference> ALL = List.of();

    /// Returns today's value of a recorded result, if this difference changes it.
    Optional<String> now(String name, String recorded) {
        return changes.stream()
                .filter(change -> name.endsWith(change.name()) && recorded.equals(change.then()))
                .map(Change::now)
                .findFirst();
    }
}
