package io.weirlog.simulation;

import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeConfigLoader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// The configuration of simulated brokers: the defaults, with intervals that fit into a run of seconds, and with fixed
/// values where a default depends on the machine.
final class SimConfigs {
    static final long SCRUB_INTERVAL_MILLIS = 1_000;

    private static final Map<String, String> COMMON = Map.of(
            "auth.mode",
            "off",
            "request.memory.bytes",
            "64MiB",
            "coordinator.memory.bytes",
            "64MiB",
            "scrub.bytes.per.second",
            "16MiB",
            "scrub.interval",
            SCRUB_INTERVAL_MILLIS + "ms",
            "metrics.group.lag.interval",
            "3s");
    /// [SimDevices] opens the simulated store, whatever the address says. A run's plan chooses the archived topics.
    private static final Map<String, String> ARCHIVE = Map.of(
            "archive.url",
            "s3://simulated",
            "archive.s3.credentials.source",
            "environment",
            "archive.cache.dir",
            "/cache",
            "topic.defaults.remote.storage.enable",
            "false",
            "archive.interval.ms",
            "300",
            "archive.checkpoint.interval.ms",
            "500");
    private static final Map<Map<String, String>, NodeConfig> LOADED = new ConcurrentHashMap<>();

    private SimConfigs() {}

    static NodeConfig of(int node, SimPlan plan) {
        var keys = new TreeMap<>(COMMON);
        keys.put("node.id", Integer.toString(node));
        if (plan.has(Operation.BALANCING)) {
            keys.put("balance.dead.broker.timeout", "1s");
        }
        if (plan.has(Workload.SCHEMAS)) {
            keys.put("schemas.port", "8081");
            keys.put("schemas.max.bytes", "16MiB");
        }
        if (!plan.throttlesMoves()) {
            keys.put("reassignment.bytes.per.second", "unlimited");
        }
        plan.archive().ifPresent(archive -> {
            keys.putAll(ARCHIVE);
            keys.put("archive.keep.ms", Long.toString(archive.keepMillis()));
        });
        return LOADED.computeIfAbsent(keys, SimConfigs::load);
    }

    /// Returns the defaults, also of all intervals, with these settings.
    static NodeConfig withDefaultTimers(Map<String, String> settings) {
        var keys = new TreeMap<>(COMMON);
        keys.keySet().removeIf(key -> key.endsWith(".interval"));
        keys.putAll(settings);
        return LOADED.computeIfAbsent(keys, SimConfigs::load);
    }

    private static NodeConfig load(Map<String, String> keys) {
        return switch (NodeConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), List.of(), keys))) {
            case ConfigResult.Valid(var config, var _) -> config;
            case ConfigResult.Invalid(var problems) -> throw new IllegalStateException(problems.toString());
        };
    }
}
