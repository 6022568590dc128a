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

    static final List<BehaviourDifference> ALL = List.of(
            of(
                    Cause.NODE,
                    "every new queue has a dead topic",
                    new Change("node: new queue: dead_topic", "(empty)", "node-new.dead")),
            of(
                    Cause.NODE,
                    "the registry refuses a promotion that loses digits",
                    new Change("script: schema check script-value ~/double.avsc: exit code", "0", "1")),
            of(
                    Cause.CLIENT,
                    "a script needs --yes for a change of configs that deletes records",
                    new Change("topic alter script-mistake -c retention.ms=30: exit code", "0", "1")),
            of(
                    Cause.CLIENT,
                    "committed records are the default",
                    new Change("java: a consumer of transactions reads", "[aborted, committed]", "[committed]"),
                    new Change("java: default of consumer isolation", "READ_UNCOMMITTED", "READ_COMMITTED"),
                    new Change("java: default of member isolation", "READ_UNCOMMITTED", "READ_COMMITTED"),
                    new Change("python: default of consumer read_committed", "False", "True"),
                    new Change("python: default of fetch read_committed", "False", "True"),
                    new Change("node-sources: default of client committedOnly", "off", "true"),
                    new Change("node-sources: default of consumer committedOnly", "off", "true")),
            of(
                    Cause.CLIENT,
                    "a loop that ends early gets its record again, and the tenth repetition throws",
                    new Change("java: anyMatch: handlings in one run", "100", "10"),
                    new Change("java: break at every tenth: handlings in one run", "100", "19"),
                    new Change("java: findFirst after a loop: handlings in one run", "100", "1000"),
                    new Change("java: findFirst after a loop: handlings in three starts", "100", "300"),
                    new Change(
                            "node: searchInBatch",
                            "1 handlings, 0 at the next start",
                            "1 handlings, 100 at the next start"),
                    new Change("python: async return_true", "100 handlings", "10 handlings"),
                    new Change(
                            "python: return_result",
                            "100 handlings, next start at 99",
                            "10 handlings, next start at 0"),
                    new Change(
                            "python: return_true", "100 handlings, next start at 99", "10 handlings, next start at 0"),
                    new Change("python: slices", "100 handlings, next start at 99", "110 handlings, next start at 99")),
            of(
                    Cause.CLIENT,
                    "batches grow under load",
                    new Change("java: default of producer batchBytes", "131072", "1000000")),
            of(
                    Cause.CLIENT,
                    "a lone record leaves at once",
                    new Change("python: default of producer linger", "0.002", "None")),
            of(
                    Cause.CLIENT,
                    "baggage can hold personal data, so Node stores it only on request",
                    new Change("node-sources: default of cluster traceBaggage", "true", "off")));

    private static BehaviourDifference of(Cause cause, String reason, Change... changes) {
        return new BehaviourDifference(cause, reason, List.of(changes));
    }

    /// Returns today's value of a recorded result, if this difference changes it.
    Optional<String> now(String name, String recorded) {
        return changes.stream()
                .filter(change -> name.endsWith(change.name()) && recorded.equals(change.then()))
                .map(Change::now)
                .findFirst();
    }
}
