package io.weirlog.deploy.compatibility;

import java.util.List;
import java.util.Optional;

/// A deliberate difference from the behaviour of a release. `docs/guides/upgrading.md` names each one.
///
/// @param option restores the former results; empty if those were wrong, or are only a declared value
record BehaviourDifference(Cause cause, String reason, String option, List<Change> changes) {
    enum Cause {
        /// Today's library or command, with any node.
        CLIENT,
        /// Today's node, at any feature level.
        NODE,
        /// Today's node, from feature level 4 on.
        LEVEL_4
    }

    /// A changed result. It concerns each release that recorded `then`.
    ///
    /// @param name the end of the result's name
    record Change(String name, String then, String now) {}

    static final List<BehaviourDifference> ALL = List.of(
            of(
                    Cause.CLIENT,
                    "since 0.4.0, Java skips no record after a loop that stopped early",
                    "repeatUnfinished(false)",
                    new Change("java: anyMatch: handlings in one run", "1", "100"),
                    new Change("java: anyMatch: handlings in three starts", "1", "3"),
                    new Change("java: break at every tenth: handlings in one run", "10", "100"),
                    new Change("java: break at every tenth: handlings in three starts", "10", "12")),
            of(
                    Cause.CLIENT,
                    "since 0.4.0, Python repeats the record at which a loop was left",
                    "repeat_unfinished=False",
                    new Change(
                            "_at_every_tenth", "100 handlings, next start at 99", "110 handlings, next start at 99")),
            of(
                    Cause.CLIENT,
                    "since 0.4.0, Node repeats a list whose loop was left after the signal",
                    "repeatUnfinished: false",
                    new Change(
                            "node: signalAndBreakWithinBatch",
                            "10 handlings, 0 at the next start",
                            "10 handlings, 100 at the next start")),
            of(
                    Cause.CLIENT,
                    "since 0.4.0, the archive of dev lies beside its data directory",
                    "--archive weirlog-archive",
                    new Change("--archive: exit code of log export", "0", "1"),
                    new Change(
                            "--archive: files",
                            "[state, weirlog-archive], in state [data]",
                            "[state], in state [data, weirlog-archive]")),
            of(
                    Cause.LEVEL_4,
                    "since 0.4.0, the jobs of a new queue outlast an outage of hours",
                    "queue.long.retries.enable=false",
                    new Change("new queue: max_attempts", "5", "300"),
                    new Change("new queue: max_backoff", "seconds: 300", "seconds: 60"),
                    new Change("new queue: max_crashes", "0", "5"),
                    new Change("new queue: jitter", "false", "true")),
            of(
                    Cause.LEVEL_4,
                    "since 0.4.0, batches get their topic's compression, as in Kafka",
                    "kafka.recompression.enable=false",
                    new Change("kafkajs: read from an lz4 topic", "1000 bytes", "LZ4 compression not implemented")),
            of(
                    Cause.CLIENT,
                    "since 0.4.0, Python and Node fill larger batches, within the topic's limit",
                    "",
                    new Change("python: default of producer batch_bytes", "524288", "1000000"),
                    new Change("node-sources: default of producer batchBytes", "512 << 10", "1_000_000")),
            of(
                    Cause.CLIENT,
                    "0.4.0 alone repeated finished work",
                    "",
                    new Change(
                            "python: return_true",
                            "1000 handlings, next start at 0",
                            "100 handlings, next start at 99"),
                    new Change("python: async return_true", "1000 handlings", "100 handlings"),
                    new Change("java: findFirst after a loop: handlings in three starts", "300", "100")),
            of(
                    Cause.CLIENT,
                    "0.4.0 alone gave all records of a slow sender to one member of a group",
                    "",
                    new Change("java: partitions that 300 single records without keys reach", "1", "6")),
            of(
                    Cause.NODE,
                    "0.4.0 alone stopped dead letters that revealed nothing",
                    "",
                    new Change("installer: dead letters after it has lost its rights", "0", "1")));

    private static BehaviourDifference of(Cause cause, String reason, String option, Change... changes) {
        return new BehaviourDifference(cause, reason, option, List.of(changes));
    }

    /// Returns the options that are settings of a node. The programs set the others.
    static List<String> restoringSettings() {
        return ALL.stream()
                .filter(difference -> difference.cause != Cause.CLIENT && !difference.hasNoOption())
                .map(BehaviourDifference::option)
                .toList();
    }

    boolean hasNoOption() {
        return option.isEmpty();
    }

    /// Returns today's value of a recorded result, if this difference changes it.
    Optional<String> now(String name, String recorded) {
        return changes.stream()
                .filter(change -> name.endsWith(change.name()) && recorded.equals(change.then()))
                .map(Change::now)
                .findFirst();
    }
}
