package io.weirlog.metadata.core;

import io.weirlog.common.Printable;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataCommand.AlterTopicConfigs;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.Savepoint;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.wire.MirrorMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Changes topic configs and updates the affected partitions. Lowering `min.insync.replicas` clears the eligible
/// replicas if the in-sync set is now large enough (R11). Enabling unclean elections can give leaderless partitions a
/// leader (R12).
public final class ConfigRules {
    private ConfigRules() {}

    /// Validates the explicit configs of a topic.
    static void check(
            MetadataState state, Map<String, String> configs, int replicationFactor, CommandProblems problems) {
        var found = state.has(Feature.LENIENT_CONFIGS)
                ? lenientProblems(configs, state.featureLevel())
                : strictProblems(configs, replicationFactor, state.featureLevel());
        found.forEach(problem -> problems.add(RejectReason.INVALID_CONFIG, "%s", problem));
    }

    /// A topic whose configs are too long already may keep their length.
    static void checkLength(
            MetadataState state,
            Map<String, String> before,
            Map<String, String> after,
            int partitions,
            CommandProblems problems) {
        long charsMax = MetadataLimits.CONFIG_CHARS_MAX + (long) partitions * MetadataLimits.CONFIG_CHARS_PER_PARTITION;
        if (state.has(Feature.BOUNDED_METADATA)
                && problems.isEmpty()
                && chars(after) > Math.max(charsMax, chars(before))) {
            problems.add(
                    RejectReason.INVALID_CONFIG,
                    "the values of the configs have %s characters, and this topic can have %s: shorten them",
                    chars(after),
                    charsMax);
        }
    }

    private static long chars(Map<String, String> configs) {
        return configs.entrySet().stream()
                .filter(config -> !Savepoint.owns(config.getKey()))
                .mapToLong(config -> config.getValue().length())
                .sum();
    }

    private static List<String> lenientProblems(Map<String, String> configs, int featureLevel) {
        var problems = new ArrayList<String>();
        new TreeMap<>(configs).forEach((name, value) -> {
            var problem = TopicConfigs.belongsToTool(name)
                    ? TopicConfigs.problem(name, value, featureLevel)
                    : LenientConfigs.problem(ownName(name), value, featureLevel);
            problem.ifPresent(problems::add);
        });
        return problems;
    }

    private static String ownName(String name) {
        return name.startsWith(TopicConfigs.INHERITED_PREFIX)
                ? name.substring(TopicConfigs.INHERITED_PREFIX.length())
                : name;
    }

    /// Returns the problems of `configs` without [LenientConfigs].
    public static List<String> strictProblems(Map<String, String> configs, int replicationFactor, int featureLevel) {
        var found = TopicConfigs.problems(configs, featureLevel);
        if (found.isEmpty() && configs.containsKey(TopicConfigs.MIN_INSYNC_REPLICAS)) {
            long minInSync = TopicConfigs.effective(configs).longValue(TopicConfigs.MIN_INSYNC_REPLICAS);
            if (minInSync > replicationFactor) {
                return List.of("%s: %s is above the replication factor %s, so nothing could be acknowledged by all"
                        .formatted(TopicConfigs.MIN_INSYNC_REPLICAS, minInSync, replicationFactor));
            }
        }
        return found;
    }

    /// The refusal that the machine gives for these problems, of which there is at least one.
    ///
    /// @param otherwise the reply to the command without its configs
    public static MetadataReply.Rejected rejection(MetadataReply otherwise, List<String> found) {
        var problems = new CommandProblems();
        if (otherwise instanceof MetadataReply.Rejected(var reason, var message)) {
            problems.add(reason, "%s", message);
        }
        found.forEach(problem -> problems.add(RejectReason.INVALID_CONFIG, "%s", problem));
        return problems.rejection().orElseThrow();
    }

    static Decision alter(MetadataState state, AlterTopicConfigs command) {
        var found = state.topics().find(command.topic());
        if (found.isEmpty()) {
            return TopicRules.notFound(command.topic());
        }
        var topic = found.get();
        var mismatch = TopicRules.mirrorMismatch(topic, command.ifMirror());
        if (mismatch.isPresent()) {
            return mismatch.get();
        }
        if (state.site().isClosed() && command.ifMirror().isEmpty() && opens(topic, command)) {
            return Decision.reject(
                    RejectReason.NOT_PRIMARY,
                    "the topic stays closed, because " + state.site().whyNotPrimary());
        }
        if (topic.configs().containsKey(SwitchOffRules.PENDING) && command.set().containsKey(SwitchOffRules.PENDING)) {
            return SwitchOffRules.complete(state, topic, command);
        }
        var problems = new CommandProblems();
        checkDeletions(state, command, problems);
        var configs = SwitchOffRules.requested(topic, command);
        if (state.has(Feature.LENIENT_CONFIGS)) {
            check(state, command.set(), topic.replicationFactor(), problems);
        } else if (command.set().containsKey(TopicConfigs.MIN_INSYNC_REPLICAS)) {
            check(state, configs, topic.replicationFactor(), problems);
        } else {
            // Validate only the changed keys. A reassignment may have left min.insync.replicas above the replication
            // factor, which must not block other changes.
            TopicConfigs.problems(command.set(), state.featureLevel())
                    .forEach(problem -> problems.add(RejectReason.INVALID_CONFIG, "%s", problem));
        }
        checkLength(state, topic.configs(), configs, topic.partitions().size(), problems);
        if (problems.isEmpty()) {
            checkKept(state, topic.configs(), configs, problems);
            // A mark that was copied from the other site, or removed and set again, would void delayed records.
            // A restore sets the mark of its topic without a guard.
            if (command.ifMirror().isEmpty()
                    && !TopicConfigs.isImporting(topic.configs())
                    && TopicConfigs.generation(configs) != TopicConfigs.generation(topic.configs())) {
                problems.add(
                        RejectReason.INVALID_CONFIG,
                        "%s: only weirlog mirror changes this config, on which delayed jobs depend: leave it as it is",
                        TopicConfigs.MIRROR);
            }
            ArchiveRules.checkConfigs(state, topic.name(), topic.configs(), configs, problems);
            if (stopsCompaction(topic.configs(), configs)) {
                configs.put(TopicConfigs.ONCE_COMPACTED, "true");
            }
            // A deletion that leaves the value as it is does not count: MirrorMaker repeats those by itself.
            if (command.set().containsKey(TopicConfigs.COMPRESSION_TYPE)
                    || !compression(configs).equals(compression(topic.configs()))) {
                markCompression(state, configs);
            }
            if (SwitchOffRules.canDefer(state, configs) && SwitchOffRules.needsDownloads(topic, configs)) {
                configs.put(SwitchOffRules.PENDING, Long.toString(state.index()));
            }
        }
        return problems.rejection().map(Decision::reject).orElseGet(() -> altered(state, topic, configs));
    }

    private static boolean opens(TopicImage topic, AlterTopicConfigs command) {
        var after = SwitchOffRules.requested(topic, command);
        return isClosedByMirror(topic.configs()) && !isClosedByMirror(after);
    }

    private static boolean isClosedByMirror(Map<String, String> configs) {
        return configs.containsKey(TopicConfigs.MIRROR)
                && TopicConfigs.effective(configs).booleanValue(TopicConfigs.IMPORTING);
    }

    /// Changes the cluster's role. The leaders enforce the configs of the topics that it closes.
    static Decision alterSite(MetadataState state, MetadataCommand.AlterSite command) {
        if (command.site().version() != state.site().version()) {
            return Decision.reject(
                    RejectReason.MIRROR_MISMATCH,
                    "the cluster's role has changed meanwhile: weirlog mirror status shows it");
        }
        if (state.site().role() == SiteImage.Role.REHEARSING || command.site().role() == SiteImage.Role.REHEARSING) {
            return CutRules.rehearse(state, command.site());
        }
        var events = new ArrayList<MetadataEvent>();
        events.add(new MetadataEvent.SiteChanged(command.site().next()));
        if (command.closesTopics()) {
            state.topics().byNames().stream()
                    .filter(ConfigRules::mayTakeRecords)
                    .forEach(topic -> {
                        var configs = new TreeMap<>(topic.configs());
                        configs.put(
                                TopicConfigs.MIRROR,
                                MirrorMark.demoted(TopicConfigs.generation(configs))
                                        .text());
                        configs.put(TopicConfigs.IMPORTING, "true");
                        events.add(new MetadataEvent.TopicConfigsChanged(topic.id(), topic.name(), configs));
                    });
        }
        return new Decision(events, new MetadataReply.Done(state.index()));
    }

    /// Includes the topics that a running promotion is about to open. Another mark makes its request fail.
    private static boolean mayTakeRecords(TopicImage topic) {
        return SiteImage.isShared(topic.name())
                && (!TopicConfigs.effective(topic.configs()).booleanValue(TopicConfigs.IMPORTING)
                        || TopicConfigs.mirrorMark(topic.configs())
                                .filter(mark -> mark.state() == MirrorMark.State.PROMOTED)
                                .isPresent());
    }

    /// Records in `configs` that their `compression.type` has just been chosen.
    static void markCompression(MetadataState state, Map<String, String> configs) {
        if (state.has(Feature.LEADERS_COMPRESS) && !compression(configs).equals("producer")) {
            configs.put(TopicConfigs.LEADERS_COMPRESS, "true");
        }
    }

    private static String compression(Map<String, String> configs) {
        return TopicConfigs.effective(configs).text(TopicConfigs.COMPRESSION_TYPE);
    }

    /// Rejects changes that conflict with existing records: another durability or, without lenient configs, the end of
    /// compaction, which may have left gaps in the log.
    private static void checkKept(
            MetadataState state, Map<String, String> before, Map<String, String> after, CommandProblems problems) {
        var was = TopicConfigs.effective(before);
        var is = TopicConfigs.effective(after);
        if (was.durability() != is.durability()) {
            problems.add(
                    RejectReason.INVALID_CONFIG,
                    "%s: a topic keeps what it was created with, %s",
                    TopicConfigs.DURABILITY,
                    was.text(TopicConfigs.DURABILITY));
        }
        if (stopsCompaction(before, after) && !state.has(Feature.LENIENT_CONFIGS)) {
            problems.add(
                    RejectReason.INVALID_CONFIG,
                    "%s: compact cannot be taken back, since the log may have gaps by now; add delete to it",
                    TopicConfigs.CLEANUP_POLICY);
        }
    }

    private static boolean stopsCompaction(Map<String, String> before, Map<String, String> after) {
        return TopicConfigs.effective(before).isCompacted()
                && !TopicConfigs.effective(after).isCompacted();
    }

    private static void checkDeletions(MetadataState state, AlterTopicConfigs command, CommandProblems problems) {
        var lenient = state.has(Feature.LENIENT_CONFIGS);
        for (var key : command.delete()) {
            TopicConfigs.unknown(lenient ? ownName(key) : key, state.featureLevel())
                    .filter(_ -> !lenient || !LenientConfigs.keys().containsKey(key))
                    .ifPresent(problem -> problems.add(RejectReason.INVALID_CONFIG, "%s", problem));
            if (command.set().containsKey(key)) {
                problems.add(RejectReason.INVALID_CONFIG, "%s: either set or deleted, not both", Printable.text(key));
            }
        }
    }

    static Decision altered(MetadataState state, TopicImage topic, Map<String, String> configs) {
        var reply = new MetadataReply.Done(state.index());
        if (configs.equals(topic.configs())) {
            return new Decision(List.of(), reply);
        }
        var events = new ArrayList<MetadataEvent>();
        events.add(new MetadataEvent.TopicConfigsChanged(topic.id(), topic.name(), configs));
        var after = state.evolve(events.getFirst());
        var changed = after.topics().existing(topic.id());
        var change = new PartitionChange(after, changed, ElectionReason.CONFIGS_CHANGED, Losses.NONE);
        changed.partitions().forEach(partition -> change.of(partition).ifPresent(events::add));
        return new Decision(events, reply);
    }
}
