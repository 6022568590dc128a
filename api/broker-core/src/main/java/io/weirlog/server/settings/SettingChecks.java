package io.weirlog.server.settings;

import io.weirlog.metadata.command.MetadataCommand.AlterSettings;
import io.weirlog.metadata.core.SettingRules;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.ConfigLayers;
import io.weirlog.server.config.KeyRules;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.RetiredKeys;
import io.weirlog.server.config.Units;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Refuses changes of settings that are invalid, contradict other keys, or would keep a broker from working.
public final class SettingChecks {
    private static final int KEYS_MAX = 100;

    /// @param usableBytes returns the free space of the disk under a directory; 0 if it has failed
    /// @param openFilesMax empty if it is unknown
    public record Machine(ToLongFunction<Path> usableBytes, Supplier<OptionalLong> openFilesMax) {}

    private SettingChecks() {}

    /// Returns the problems that are the same on all nodes. A stored value can always be unset.
    public static List<String> ofRequest(AlterSettings change, List<SettingImage> stored) {
        int keys = change.set().size() + change.unset().size();
        if (keys == 0 || keys > KEYS_MAX) {
            return List.of("a request sets or unsets 1 to " + KEYS_MAX + " keys, not " + keys);
        }
        if (Stream.of(change.set().keySet(), change.set().values(), change.unset())
                .flatMap(Collection::stream)
                .anyMatch(text -> text.length() > SettingRules.TEXT_CHARS_MAX)) {
            return List.of("keys and values have at most " + SettingRules.TEXT_CHARS_MAX + " characters");
        }
        var problems = new ArrayList<String>();
        change.set()
                .forEach((key, value) -> KeyRules.runTimeProblem(
                                new SettingImage(change.node(), key, value, change.expiryMillis()))
                        .ifPresent(problem -> problems.add(key + ": " + problem)));
        for (var key : change.unset()) {
            if (!RetiredKeys.contains(key)
                    && stored.stream()
                            .noneMatch(one -> one.node().equals(change.node())
                                    && one.key().equals(key))) {
                KeyRules.scopeProblem(key, change.node().isPresent())
                        .ifPresent(problem -> problems.add(key + ": " + problem));
            }
        }
        return problems;
    }

    /// Returns the problems that the change would bring to one broker, now or once temporary values have expired.
    /// A problem that the broker already has does not block other changes.
    ///
    /// @param brokers how many are registered
    static List<String> ofBroker(
            NodeConfig started, AlterSettings change, List<SettingImage> stored, int brokers, Machine machine) {
        var altered = SettingRules.altered(stored, change);
        var problems = new LinkedHashSet<String>();
        for (long atMillis : moments(started, altered, change.nowMillis())) {
            var before = ConfigLayers.ofNode(started, stored, atMillis).config();
            var after = ConfigLayers.ofNode(started, altered, atMillis).config();
            var known = contradictions(before.newTopics(), brokers);
            contradictions(after.newTopics(), brokers).stream()
                    .filter(one -> !known.contains(one))
                    .forEach(problems::add);
            if (after.logs().diskReserveBytes() > before.logs().diskReserveBytes()) {
                reserveProblem(after.logs(), machine).ifPresent(problems::add);
            }
            int connections = after.limits().clients().connectionsMax();
            long filesMax = machine.openFilesMax().get().orElse(Long.MAX_VALUE);
            if (connections > before.limits().clients().connectionsMax() && connections >= filesMax) {
                problems.add("client.max.connections: the process may open only " + filesMax + " files, so "
                        + connections + " connections could leave none for the logs");
            }
        }
        return List.copyOf(problems);
    }

    /// Returns the current time, and each time at which a setting of this broker expires. Log levels need no check.
    private static long[] moments(NodeConfig started, List<SettingImage> settings, long nowMillis) {
        var expiries = settings.stream()
                .filter(one -> one.appliesTo(started.nodeId()) && !one.key().startsWith(ConfigKeys.LOGGER_PREFIX))
                .flatMapToLong(one -> one.expiryMillis().stream());
        return LongStream.concat(LongStream.of(nowMillis, Long.MAX_VALUE), expiries)
                .distinct()
                .toArray();
    }

    private static Optional<String> reserveProblem(NodeConfig.Logs logs, Machine machine) {
        for (var directory : logs.directories()) {
            long usable = machine.usableBytes().applyAsLong(directory);
            if (usable > 0 && usable <= logs.diskReserveBytes()) {
                return Optional.of("disk.reserve: " + directory + " has only " + Units.showSize(usable)
                        + " free, so all appends to it would be refused");
            }
        }
        return Optional.empty();
    }

    private static List<String> contradictions(NodeConfig.NewTopics topics, int brokers) {
        var problems = new ArrayList<String>();
        var configs = TopicConfigs.effective(topics.configs());
        topics.replicationFactor().ifPresent(factor -> {
            if (factor > brokers) {
                problems.add(
                        "default.replication.factor: %s is above the number of brokers, %s, so new topics would be refused"
                                .formatted(factor, brokers));
            }
            long minInSync = configs.longValue(TopicConfigs.MIN_INSYNC_REPLICAS);
            if (minInSync > factor) {
                problems.add("topic.defaults.min.insync.replicas: %s is above default.replication.factor, %s"
                        .formatted(minInSync, factor));
            }
        });
        if (configs.longValue(TopicConfigs.MIN_COMPACTION_LAG_MS)
                > configs.longValue(TopicConfigs.MAX_COMPACTION_LAG_MS)) {
            problems.add("topic.defaults.min.compaction.lag.ms: it is above topic.defaults.max.compaction.lag.ms");
        }
        if (configs.text(TopicConfigs.IMPORTING).equals("true")) {
            problems.add("topic.defaults.importing: no producer could write to new topics");
        }
        return problems;
    }
}
