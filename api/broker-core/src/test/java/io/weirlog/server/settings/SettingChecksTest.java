package io.weirlog.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.command.MetadataCommand.AlterSettings;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.server.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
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
