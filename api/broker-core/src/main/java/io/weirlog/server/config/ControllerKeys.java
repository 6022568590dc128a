package io.weirlog.server.config;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The keys for the controllers, the detection of failures, and the choice of leaders.
public final class ControllerKeys {
    static final KeyList KEYS = new KeyList();

    public static final ConfigKey<List<VoterAddress>> CONTROLLER_QUORUM = KEYS.optional(
            "controller.quorum",
            ConfigTypes.voters(),
            "The nodes that keep the metadata. Give all nodes the same list:"
                    + " ID@HOST[:RAFT_PORT[:INTERNAL_PORT]],... The default ports are this node's raft.port and"
                    + " internal.port. By default this node alone keeps the metadata.");
    public static final ConfigKey<String> BROKER_RACK = KEYS.optional(
            "broker.rack",
            ConfigTypes.name(),
            "The rack or zone of the node. The replicas of a partition are spread over racks.");
    public static final ConfigKey<Integer> BROKER_SESSION_TIMEOUT_MS = KEYS.key(
            "broker.session.timeout.ms",
            ConfigTypes.millis(500, 600_000),
            "3000",
            "Controllers: how long a broker may be silent before it is fenced.");
    public static final ConfigKey<Integer> CONTROLLER_BROKEN_STREAM_GRACE_MS = KEYS.key(
            "controller.broken.stream.grace.ms",
            ConfigTypes.millis(0, 600_000),
            "300",
            "Controllers: how much time a broker gets to reconnect after its connection has broken.");
    public static final ConfigKey<Integer> CONTROLLER_ELECTION_TIMEOUT_MS = KEYS.key(
            "controller.election.timeout.ms",
            ConfigTypes.millis(400, 60_000),
            "400",
            "Controllers: how long the active controller may be silent before an election starts. It grows up to"
                    + " eightfold while elections keep failing.");
    public static final ConfigKey<Duration> CONTROLLER_REPLACE_DELAY = KEYS.optional(
            "controller.replace.delay",
            ConfigTypes.duration(Duration.ZERO, Duration.ofDays(365)),
            "Controllers: a controller that starts with an empty disk waits this long, and then leaves the quorum"
                    + " and joins it again by itself. If this key is not set, the controller waits until you run"
                    + " weirlog controller remove.");
    public static final ConfigKey<Integer> DISK_TIMEOUT_MS = KEYS.key(
            "disk.timeout.ms",
            ConfigTypes.millis(500, 3_600_000),
            "3000",
            "How long a read, write or sync may take before its disk counts as failed. The disk counts as failed"
                    + " until it answers in time again.");
    public static final ConfigKey<Boolean> AUTO_LEADER_REBALANCE_ENABLE = KEYS.clusterWide(KEYS.key(
            "auto.leader.rebalance.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Controllers: whether leadership returns to preferred leaders automatically."));
    public static final ConfigKey<Integer> LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS = KEYS.clusterWide(KEYS.key(
            "leader.imbalance.check.interval.seconds",
            ConfigTypes.time(TimeUnit.SECONDS, 1, 86_400),
            "300",
            "Controllers: how often leader balance is checked."));
    public static final ConfigKey<Integer> LEADER_IMBALANCE_PER_BROKER_PERCENTAGE = KEYS.clusterWide(KEYS.key(
            "leader.imbalance.per.broker.percentage",
            ConfigTypes.integer(0, 100),
            "10",
            "Controllers: of the partitions that have a broker as their preferred leader, the percentage that other"
                    + " brokers may lead. Above this percentage, leadership moves back to the preferred broker."));
    public static final ConfigKey<Duration> INTERNAL_TOPICS_CHECK_INTERVAL = KEYS.key(
            "internal.topics.check.interval",
            ConfigTypes.duration(Duration.ofMillis(100), Duration.ofHours(24)),
            "5s",
            "Controllers: how often the internal topics are checked for missing replicas.");

    private ControllerKeys() {}
}
