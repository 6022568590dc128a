package io.weirlog.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.fixture.NodeSetup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LiveConfigTest {
    private static final Optional<BrokerId> CLUSTER = Optional.empty();
    private static final Optional<BrokerId> SELF = Optional.of(new BrokerId(1));

    private long nowMillis;
    private final LiveConfig live = new LiveConfig(
            NodeSetup.in(Path.of("unused"))
                    .with(TopicKeys.NUM_PARTITIONS, "2")
                    .withVariable("WEIRLOG_LOGGING_LEVEL_IO_GRPC", "DEBUG")
                    .config(),
            new ReplicationClock() {
                @Override
                public long nanoTime() {
                    return 0;
                }

                @Override
                public long wallMillis() {
                    return nowMillis;
                }
            });

    private static SettingImage stored(Optional<BrokerId> node, String key, String value) {
        return new SettingImage(node, key, value, OptionalLong.empty());
    }

    @Test
    void eachLayerAppliesOnceThoseAboveItAreGone() {
        var seen = new ArrayList<Integer>();
        live.watch(config -> seen.add(config.newTopics().partitions()));
        var key = "num.partitions";
        var all = List.of(
                stored(CLUSTER, key, "3"),
                stored(SELF, key, "4"),
                new SettingImage(SELF, key, "5", OptionalLong.of(10)),
                stored(Optional.of(new BrokerId(2)), key, "6"));
        live.apply(all);
        live.apply(all);
        assertEquals(
                List.of("5", "4", "3", "2", "1"),
                live.refresh().values(key).stream()
                        .map(ConfigResult.Setting::value)
                        .toList());
        nowMillis = 10;
        live.apply(all);
        live.apply(all.subList(0, 1));
        live.apply(List.of());
        assertEquals(List.of(2, 5, 4, 3, 2), seen);
    }

    /// Another version may have stored any text under any key.
    @Test
    void noStoredValueMakesTheConfigurationInvalid() {
        var keys = Stream.concat(
                        live.refresh().keys().stream(), Stream.of("later.key", "logging.level.", "topic.defaults.x"))
                .toList();
        for (var text : List.of("", "0", "-1", "1", "off", "true", "1TiB", "7d", "9223372036854775807", "?")) {
            var layers = new ConfigLayers(
                    live.started().settings(),
                    keys.stream().map(key -> stored(CLUSTER, key, text)).toList());
            assertEquals(live.started().dataDir(), layers.config().dataDir());
            assertEquals(
                    live.started().network().auth().mode(),
                    layers.config().network().auth().mode());
            assertTrue(Loggers.levels(layers.config()).containsKey(Loggers.OWN));
        }
        live.apply(List.of(stored(CLUSTER, "num.partitions", "3"), stored(SELF, "num.partitions", "many")));
        assertEquals(3, live.get(TopicKeys.NUM_PARTITIONS));
    }

    @Test
    void loggersComeFromAllLayers() {
        live.apply(List.of(
                stored(CLUSTER, "logging.level", "warn"),
                stored(SELF, "logging.level.io.weirlog.server.config.LiveConfig", "error")));
        assertEquals(
                Map.of(
                        "io.weirlog",
                        LogLevel.WARN,
                        "io.grpc",
                        LogLevel.DEBUG,
                        LiveConfig.class.getName(),
                        LogLevel.ERROR),
                Loggers.levels(live.current()));
    }
}
