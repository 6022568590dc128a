package io.weirlog.server.config;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The rules for `logging.level` and `logging.level.LOGGER`.
public final class Loggers {
    /// The logger that `logging.level` sets.
    public static final String OWN = "io.weirlog";

    /// The logger of the audit trail, whose level is fixed.
    public static final String TRAIL = "io.weirlog.trail";

    /// The logger of administrative changes beyond a user's budget. Without an appender it writes to [#TRAIL].
    public static final String TRAIL_EXCESS = TRAIL + ".excess";

    private static final Pattern NAME = Pattern.compile("[\\w$]++(\\.[\\w$]++)*+");

    private Loggers() {}

    /// Returns the configured levels by logger. They always include [#OWN].
    public static Map<String, LogLevel> levels(NodeConfig config) {
        var levels = new TreeMap<String, LogLevel>();
        var parser = RequestKeys.LOGGING_LEVEL.type().parser();
        for (var setting : config.settings()) {
            if (setting.key().equals(RequestKeys.LOGGING_LEVEL.name())) {
                levels.put(OWN, parser.parse(setting.value().strip()));
            } else {
                logger(setting.key())
                        .ifPresent(logger ->
                                levels.put(logger, parser.parse(setting.value().strip())));
            }
        }
        return levels;
    }

    /// Returns the logger that a key `logging.level.LOGGER` names.
    static Optional<String> logger(String key) {
        return key.startsWith(ConfigKeys.LOGGER_PREFIX)
                ? Optional.of(key.substring(ConfigKeys.LOGGER_PREFIX.length()))
                : Optional.empty();
    }

    static Optional<String> problem(String logger) {
        return switch (logger) {
            case OWN -> Optional.of("the key for this logger is logging.level");
            case TRAIL, TRAIL_EXCESS -> Optional.of("the level of the audit trail cannot be changed");
            default ->
                NAME.matcher(logger).matches()
                        ? Optional.empty()
                        : Optional.of("a logger is a package or a class, such as io.weirlog.replication");
        };
    }

    /// Applies the further rules for a valid key that is set at run time.
    static Optional<String> runTimeProblem(String logger, String level) {
        // Accepting only existing packages and classes also bounds the number of loggers, which logback never frees.
        var path = "/" + logger.replace('.', '/');
        if (Loggers.class.getResource(path + "/") == null && Loggers.class.getResource(path + ".class") == null) {
            return Optional.of("there is no such package or class; name it in full, such as io.weirlog.replication");
        }
        boolean verbose =
                RequestKeys.LOGGING_LEVEL.type().parser().parse(level.strip()).compareTo(LogLevel.INFO) < 0;
        return verbose && !logger.startsWith(OWN + ".")
                ? Optional.of(
                        "libraries log tokens and records at this level, so only a node's own configuration can set it")
                : Optional.empty();
    }
}
