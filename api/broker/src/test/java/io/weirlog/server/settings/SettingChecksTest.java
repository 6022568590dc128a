package io.weirlog.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.command.MetadataCommand.AlterSettings;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.KeyRules;
import io.weirlog.server.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingChecksTest {
    private static final NodeConfig STARTED = NodeConfig.embedded(Path.of("disk"));
    private static final SettingChecks.Machine MACHINE =
            new SettingChecks.Machine(_ -> 1L << 30, () -> OptionalLong.of(30_000));

    private static AlterSettings change(Map<String, String> set, String... unset) {
        return new AlterSettings(
                new RequestId(UUID.randomUUID()),
                Optional.of(STARTED.nodeId()),
                set,
                Set.of(unset),
                OptionalLong.empty(),
                0);
    }

    private static SettingImage stored(String key, String value, OptionalLong expiry) {
        return new SettingImage(Optional.of(STARTED.nodeId()), key, value, expiry);
    }

    private static List<String> problems(AlterSettings change, SettingImage... stored) {
        var problems = SettingChecks.ofRequest(change, List.of(stored));
        return problems.isEmpty() ? SettingChecks.ofBroker(STARTED, change, List.of(stored), 3, MACHINE) : problems;
    }

    @ParameterizedTest
    @CsvSource({
        "loging.level, debug, did you mean logging.level?",
        "retention.ms, 1d, did you mean topic.defaults.retention.ms?",
        "logging.level, loud, 'is not trace, debug'",
        "logging.level.io.weirlog.replicaton, debug, no such package",
        "logging.level.io.weirlog.trail, off, audit trail",
        "logging.level.io.grpc, debug, tokens and records",
        "auth.mode, off, cannot change at run time",
        "auto.leader.rebalance.enable, false, whole cluster",
        "disk.reserve, 2GiB, only 1.0 GiB free",
        "client.max.connections, 40000, only 30000 files",
        "default.replication.factor, 4, above the number of brokers",
        "topic.defaults.importing, true, no producer"
    })
    void refusesWithTheReason(String key, String value, String reason) {
        var problem = String.join(";", problems(change(Map.of(key, value))));
        assertTrue(problem.startsWith(key + ": ") && problem.contains(reason), problem);
    }

    @Test
    void findsAContradictionThatATemporaryValueHides() {
        var lasting = stored("default.replication.factor", "1", OptionalLong.empty());
        var temporary = stored("default.replication.factor", "3", OptionalLong.of(10));
        var change = change(Map.of("topic.defaults.min.insync.replicas", "2"));
        assertEquals(List.of(), problems(change, temporary));
        assertEquals(
                List.of("topic.defaults.min.insync.replicas: 2 is above default.replication.factor, 1"),
                problems(change, lasting, temporary));
    }

    /// The lists have the run-time keys of 0.4.0 and 0.5.0, and never change. A later key needs a level in
    /// [SettingChecks].
    @Test
    void aReleasedLevelTakesOnlyTheKeysThatItsVersionCanRestore() {
        var laterDefaults = TopicConfigs.keys().values().stream()
                .filter(config -> config.since() > 4)
                .map(config -> ConfigKeys.TOPIC_DEFAULTS_PREFIX + config.name());
        var keys = Stream.concat(ConfigKeys.ALL.stream().map(ConfigKey::name), laterDefaults)
                .filter(KeyRules::changesAtRunTime)
                .sorted()
                .toList();
        assertEquals(
                List.of(
                        "auto.create.topics.enable",
                        "auto.leader.rebalance.enable",
                        "balance.auto",
                        "balance.dead.broker.timeout",
                        "balance.disk.percent",
                        "client.max.connections",
                        "client.max.connections.per.address",
                        "default.replication.factor",
                        "disk.reserve",
                        "follower.replication.throttled.rate",
                        "leader.imbalance.check.interval.seconds",
                        "leader.imbalance.per.broker.percentage",
                        "leader.replication.throttled.rate",
                        "log.cleaner.io.max.bytes.per.second",
                        "logging.level",
                        "num.partitions",
                        "reassignment.bytes.per.second",
                        "replica.alter.log.dirs.io.max.bytes.per.second",
                        "scrub.bytes.per.second",
                        "scrub.interval",
                        "slow.request.ms"),
                takenAt(4, keys));
        assertEquals(
                List.of(
                        "cluster.defaults",
                        "cluster.name",
                        "group.disconnect.removal.enable",
                        "kafka.recompression.enable",
                        "queue.long.retries.enable",
                        "schemas.compatibility.strict",
                        "trash.keep.ms"),
                takenAt(5, keys).stream()
                        .filter(key -> !takenAt(4, keys).contains(key))
                        .toList());
        assertEquals(keys, takenAt(FeatureRange.SUPPORTED.max(), keys));
    }

    private static List<String> takenAt(int level, List<String> keys) {
        return keys.stream()
                .filter(key ->
                        SettingChecks.ofLevel(change(Map.of(key, "1")), level).isEmpty())
                .toList();
    }

    @Test
    void aKeyOfAHigherLevelIsNamedAndCanStillBeUnset() {
        var refusal = SettingChecks.ofLevel(change(Map.of("num.partitions", "2", "cluster.name", "shop")), 4)
                .orElseThrow();
        assertEquals(RejectReason.UNSUPPORTED_FEATURE_LEVEL, refusal.reason());
        assertTrue(
                refusal.message().startsWith("setting cluster.name at run time needs feature level 5"),
                refusal::message);
        assertEquals(Optional.empty(), SettingChecks.ofLevel(change(Map.of(), "cluster.name"), 4));
    }

    @Test
    void storedProblemsBlockNothing() {
        var tooMany = stored("default.replication.factor", "5", OptionalLong.empty());
        var unknown = stored("later.key", "1", OptionalLong.empty());
        assertEquals(List.of(), problems(change(Map.of("num.partitions", "2"), "later.key"), tooMany, unknown));
    }

    @Test
    void findsAHarmfulValueThatAppliesBetweenTwoExpiries() {
        var forCluster = new AlterSettings(
                new RequestId(UUID.randomUUID()),
                Optional.empty(),
                Map.of("disk.reserve", "2GiB"),
                Set.of(),
                OptionalLong.of(20),
                0);
        assertEquals(List.of(), problems(forCluster, stored("disk.reserve", "1MiB", OptionalLong.of(30))));
        assertEquals(
                1,
                problems(forCluster, stored("disk.reserve", "1MiB", OptionalLong.of(10)))
                        .size());
    }
}
