package io.weirlog.kafka.admin;

import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.LogLevel;
import io.weirlog.server.config.Loggers;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.RequestKeys;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/// Translates the levels of loggers (KIP-412). Kafka's logger `root` stands for all of Weirlog's own.
final class KafkaLoggers {
    private static final String ROOT = "root";

    private KafkaLoggers() {}

    static String key(String logger) {
        return logger.equals(ROOT) || logger.equals(Loggers.OWN)
                ? RequestKeys.LOGGING_LEVEL.name()
                : ConfigKeys.LOGGER_PREFIX + logger;
    }

    /// Maps `FATAL` to off, because Weirlog logs nothing more severe than an error.
    static String level(String kafkaLevel) {
        return kafkaLevel.equals("FATAL") ? "off" : kafkaLevel.toLowerCase(Locale.ROOT);
    }

    /// Lists Weirlog's packages and the configured loggers. `kafka-configs` changes only loggers that are listed.
    static List<DescribeConfigsResourceResult> describe(NodeConfig config) {
        var levels = Loggers.levels(config);
        var names = new TreeSet<>(levels.keySet());
        names.add(ROOT);
        Stream.of(Package.getPackages())
                .map(Package::getName)
                .filter(name -> name.startsWith(Loggers.OWN + "."))
                .forEach(names::add);
        return names.stream()
                .map(name -> new DescribeConfigsResourceResult()
                        .setName(name)
                        .setValue(inherited(levels, name.equals(ROOT) ? Loggers.OWN : name)
                                .name())
                        .setConfigSource(ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG.id()))
                .toList();
    }

    private static LogLevel inherited(Map<String, LogLevel> levels, String logger) {
        var own = levels.get(logger);
        return own != null ? own : inherited(levels, logger.substring(0, logger.lastIndexOf('.')));
    }
}
