package io.weirlog.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.node.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LoggerLevelsTest {
    @Test
    void loggersFollowTheSettingsAndTheAuditTrailDoesNot(@TempDir Path folder) throws Exception {
        var context = new LoggerContext();
        context.getLogger("io.grpc").setLevel(Level.WARN);
        Supplier<List<Level>> levels =
                () -> Stream.of("io.weirlog.server.A", "io.weirlog.log.B", "io.grpc", "io.weirlog.trail")
                        .map(name -> context.getLogger(name).getEffectiveLevel())
                        .toList();
        var config = new LiveConfig(
                NodeSetup.in(folder).with(RequestKeys.LOGGING_LEVEL, "error").config());
        LoggerLevels.follow(context, List.of(config));
        var configured = List.of(Level.ERROR, Level.ERROR, Level.WARN, Level.INFO);
        assertEquals(configured, levels.get());

        try (var node = Node.start(config, List.of());
                var client = WeirlogClient.connect(node.clientAddress())) {
            var values = Map.of(
                    "logging.level", "off", "logging.level.io.weirlog.log", "debug", "logging.level.io.grpc", "info");
            client.settings().set(values);
            assertEquals(List.of(Level.OFF, Level.DEBUG, Level.INFO, Level.INFO), levels.get());
            client.settings().unset(values.keySet());
            assertEquals(configured, levels.get());
        }
    }
}
