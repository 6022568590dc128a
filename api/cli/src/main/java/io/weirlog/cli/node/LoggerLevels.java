package io.weirlog.cli.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.LogLevel;
import io.weirlog.server.config.Loggers;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/// Applies the nodes' log level settings to logback. Nodes in one process share their loggers, so the most verbose
/// level applies.
final class LoggerLevels {
    private final LoggerContext context;
    private final List<LiveConfig> nodes;
    /// The levels that loggers had before a setting replaced them. Empty: the logger inherited its level.
    private final Map<String, Optional<Level>> replaced = new HashMap<>();

    private LoggerLevels(LoggerContext context, List<LiveConfig> nodes) {
        this.context = context;
        this.nodes = List.copyOf(nodes);
    }

    static void follow(LoggerContext context, List<LiveConfig> nodes) {
        var trail = context.getLogger(Loggers.TRAIL);
        if (trail.getLevel() == null) {
            trail.setLevel(Level.INFO);
        }
        var levels = new LoggerLevels(context, nodes);
        nodes.forEach(node -> node.watch(_ -> levels.apply()));
    }

    private synchronized void apply() {
        var wanted = new HashMap<String, LogLevel>();
        for (var node : nodes) {
            Loggers.levels(node.current())
                    .forEach((name, level) ->
                            wanted.merge(name, level, BinaryOperator.minBy(Comparator.naturalOrder())));
        }
        replaced.forEach((name, former) -> {
            if (!wanted.containsKey(name)) {
                context.getLogger(name).setLevel(former.orElse(null));
            }
        });
        replaced.keySet().retainAll(wanted.keySet());
        wanted.forEach((name, level) -> {
            var logger = context.getLogger(name);
            replaced.putIfAbsent(name, Optional.ofNullable(logger.getLevel()));
            logger.setLevel(Level.toLevel(level.name()));
        });
    }
}
