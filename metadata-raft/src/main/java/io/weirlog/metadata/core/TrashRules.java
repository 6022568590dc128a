package io.weirlog.metadata.core;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicArchive;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.metadata.image.TrashTable;
import io.weirlog.metadata.image.TrashedMarkers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Keeps the [TrashTable] (ADR 67). Deletions, configs and settings change it as a side effect of their own events.
public final class TrashRules {
    public static final String KEEP_KEY = "trash.keep.ms";
    public static final long KEEP_MILLIS_DEFAULT = 24 * 60 * 60 * 1000;

    private static final int FORMERS_MAX = 8;
    private static final List<String> LIMITS = List.of(TopicConfigs.RETENTION_BYTES, TopicConfigs.RETENTION_MS);
    private static final List<String> MODES = List.of(TopicConfigs.CLEANUP_POLICY, TopicConfigs.RETENTION_QUEUE);

    private TrashRules() {}

    /// Returns whether the cluster could have a trash, and has no stored value for [#KEEP_KEY].
    public static boolean isUndecided(MetadataState state) {
        return state.has(Feature.TRASH) && stored(state).isEmpty();
    }

    private static Optional<String> stored(MetadataState state) {
        return state.settings().stream()
                .filter(one -> one.key().equals(KEEP_KEY) && one.node().isEmpty() && !one.isTemporary())
                .map(SettingImage::value)
                .findFirst();
    }

    /// Returns a live or deleted topic's configs with the most generous retention that it has had lately. Records that
    /// even these would delete need no trash. They have `retention.queue` only if that has not changed.
    public static Map<String, String> generousConfigs(TrashTable trash, TopicImage topic) {
        var formers = formers(trash, topic);
        if (formers.isEmpty()) {
            return topic.configs();
        }
        var configs = new TreeMap<>(topic.configs());
        configs.putAll(formerConfigs(trash, topic));
        var now = deciding(topic.configs());
        var queue = TopicConfigs.RETENTION_QUEUE;
        for (var former : formers) {
            var was = TopicConfigs.effective(former.configs());
            boolean keepsQueue = was.text(queue).equals(now.get(queue));
            if (!keepsQueue) {
                configs.put(queue, "");
            }
            if (!deletes(was) || (!keepsQueue && !was.text(queue).isEmpty())) {
                LIMITS.forEach(name -> configs.put(name, "-1"));
            }
        }
        return configs;
    }

    /// Returns the values that take back the recent changes which make a topic delete more; empty if none is in force.
    /// They never end compaction or replace a `retention.queue`, because both also protect records from retention.
    public static SortedMap<String, String> formerConfigs(TrashTable trash, TopicImage topic) {
        var former = replacedConfigs(trash, topic);
        var now = TopicConfigs.effective(topic.configs());
        if (!now.text(TopicConfigs.RETENTION_QUEUE).isEmpty()) {
            former.remove(TopicConfigs.RETENTION_QUEUE);
        }
        if (now.isCompacted() && former.containsKey(TopicConfigs.CLEANUP_POLICY)) {
            boolean losesDelete = deletes(now) && !deletes(TopicConfigs.effective(former));
            former.compute(TopicConfigs.CLEANUP_POLICY, (_, _) -> losesDelete ? "compact" : null);
        }
        return former;
    }

    /// As [#formerConfigs], but with the values from before a topic got compaction or its `retention.queue`.
    public static SortedMap<String, String> replacedConfigs(TrashTable trash, TopicImage topic) {
        var now = deciding(topic.configs());
        var merged = now;
        for (var former : formers(trash, topic).reversed()) {
            merged = merged(former.configs(), merged);
        }
        var changed = new TreeMap<>(merged);
        changed.entrySet().removeAll(now.entrySet());
        return changed;
    }

    /// Returns whether the cleaner must leave a topic alone, because it was not compacted until lately. The present
    /// configs do not count, so a log that has not yet learnt of a correction is not cleaned either.
    public static boolean defersCompaction(MetadataState state, TopicImage topic) {
        return SafeDefaults.covers(state, topic)
                && formers(state.trash(), topic).stream()
                        .anyMatch(former ->
                                !TopicConfigs.effective(former.configs()).isCompacted());
    }

    /// Returns whether a topic is to be compacted, and [waits][#defersCompaction] for that.
    public static boolean awaitsCompaction(MetadataState state, TopicImage topic) {
        return defersCompaction(state, topic)
                && TopicConfigs.effective(topic.configs()).isCompacted();
    }

    /// Returns whether Kafka Streams has named the topic as one whose records it purges after handling them.
    public static boolean isRepartition(TopicImage topic) {
        return topic.name().endsWith("-repartition");
    }

    private static List<TrashEntry.Former> formers(TrashTable trash, TopicImage topic) {
        return trash.entry(topic.id()).map(TrashEntry::formers).orElse(List.of());
    }

    private static Map<String, String> deciding(Map<String, String> configs) {
        var effective = TopicConfigs.effective(configs);
        var values = new TreeMap<String, String>();
        LIMITS.forEach(name -> values.put(name, Long.toString(effective.longValue(name))));
        MODES.forEach(name -> values.put(name, effective.text(name)));
        return values;
    }

    /// Returns the higher limits, and the older modes unless the newer ones delete no more.
    private static Map<String, String> merged(Map<String, String> older, Map<String, String> newer) {
        var was = TopicConfigs.effective(older);
        var is = TopicConfigs.effective(newer);
        var merged = new TreeMap<>(newer);
        for (var name : LIMITS) {
            if (was.limit(name).orElse(Long.MAX_VALUE) > is.limit(name).orElse(Long.MAX_VALUE)) {
                merged.put(name, was.text(name));
            }
        }
        if ((deletes(is) && !deletes(was)) || (is.isCompacted() && !was.isCompacted())) {
            merged.put(TopicConfigs.CLEANUP_POLICY, was.text(TopicConfigs.CLEANUP_POLICY));
        }
        merged.put(TopicConfigs.RETENTION_QUEUE, was.text(TopicConfigs.RETENTION_QUEUE));
        return merged;
    }

    private static boolean deletes(EffectiveConfigs configs) {
        return configs.list(TopicConfigs.CLEANUP_POLICY).contains("delete");
    }

    static Decision alter(MetadataState state, TrashRequest request) {
        var changed = new MetadataEvent.TrashChanged(request);
        return switch (request) {
            case TrashRequest.Sweep _, TrashRequest.Erase _, TrashRequest.KeepMarkers _ ->
                after(state, request).equals(state.trash())
                        ? ArchiveRules.done(state)
                        : ArchiveRules.done(state, changed);
            case TrashRequest.BeginRestore begin -> followed(begin(state, begin), changed);
            case TrashRequest.FinishRestore finish -> followed(finish(state, finish), changed);
        };
    }

    private static Decision followed(Decision decision, MetadataEvent changed) {
        if (decision.reply() instanceof MetadataReply.Rejected) {
            return decision;
        }
        // The table changes first, because opening the target by itself would only forget the restore.
        var events = new ArrayList<>(List.of(changed));
        events.addAll(decision.events());
        return new Decision(events, decision.reply());
    }

    private static Decision begin(MetadataState state, TrashRequest.BeginRestore request) {
        var id = request.source();
        var source = topic(state, id).filter(topic -> !ReservedTopics.contains(topic.name()));
        if (source.isEmpty() || !state.trash().isOn()) {
            return Decision.reject(RejectReason.TOPIC_NOT_FOUND, "the trash has no topic with the id " + id);
        }
        var topic = request.topic();
        var target = state.trash().entry(id).flatMap(TrashEntry::restore).map(TrashEntry.Restore::target);
        if (target.isPresent()) {
            return target.get().equals(topic.topicId())
                    ? ArchiveRules.done(state)
                    : Decision.reject(
                            RejectReason.TOPIC_ALREADY_EXISTS,
                            "another restore has already created topic \"%s\""
                                    .formatted(state.topics()
                                            .existing(target.get())
                                            .name()));
        }
        if (state.topics().deleted().contains(topic.topicId())) {
            return Decision.reject(RejectReason.TOPIC_ID_IN_USE, "the topic was deleted during the restore");
        }
        if (!TopicConfigs.isImporting(topic.configs())) {
            return Decision.reject(RejectReason.INVALID_CONFIG, "a restore's topic needs importing=true");
        }
        // Clients that know a topic only by its name ignore lower leader epochs than they have seen.
        var lastEpoch = source.get().partitions().stream()
                .map(PartitionImage::leaderEpoch)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        return RestoreRules.create(
                state,
                new ArchiveRequest.RestoreTopic(
                        topic, topic.topicId(), Map.of(), lastEpoch.next(), 0, Optional.empty()));
    }

    private static Decision finish(MetadataState state, TrashRequest.FinishRestore request) {
        var target = state.topics().byId(request.target());
        if (target.isEmpty()) {
            return TopicRules.notFound(new TopicRef.ById(request.target()));
        }
        var source = request.source().topic();
        // An unfinished import comes back as one, so that it can be continued.
        boolean staysClosed = state.trash()
                .deletedTopic(source)
                .filter(topic -> TopicConfigs.isImporting(topic.configs()))
                .isPresent();
        if (staysClosed || !state.trash().sourceOf(request.target()).equals(Optional.of(source))) {
            return ArchiveRules.done(state);
        }
        var configs = new TreeMap<>(target.get().configs());
        configs.remove(TopicConfigs.IMPORTING);
        // The trash of a promoted standby has closed copies. They come back open, as its other copies are.
        boolean isPromoted = state.site().term() > 0 && state.site().role() == SiteImage.Role.PRIMARY;
        state.trash()
                .deletedTopic(source)
                .ifPresent(original -> configs.putAll(TopicConfigs.mirrorAfterRestore(
                        original.configs(),
                        !isPromoted && original.name().equals(target.get().name()))));
        return ConfigRules.altered(state, target.get(), configs);
    }

    private static Optional<TopicImage> topic(MetadataState state, TopicId id) {
        return state.topics().byId(id).or(() -> state.trash().deletedTopic(id));
    }

    static TrashTable after(MetadataState state, TrashRequest request) {
        var trash = state.trash();
        switch (request) {
            case TrashRequest.Sweep(var nowMillis, var expiredUpTo) -> {
                for (var entry : state.trash().entries().toList()) {
                    boolean isKept = state.trash().isBeingRestored(entry)
                            || state.history().recovery().open();
                    trash = dropping(trash, stamped(entry, nowMillis), isKept ? 0 : expiredUpTo);
                }
            }
            case TrashRequest.Erase(var erasures, var upTo, var makesRoom) -> {
                for (var erasure : erasures) {
                    trash = erased(state, trash, erasure, upTo);
                }
                if (upTo > 0 && !makesRoom) {
                    trash = withErased(state, trash, erasures);
                }
            }
            case TrashRequest.KeepMarkers(var topic, var markers) ->
                trash = trash.withMarkers(
                        topic, markers, TrashLimits.markersMax(state, topic), MetadataLimits.TRASH_MARKERS_MAX);
            case TrashRequest.BeginRestore(var source, var topic, var lacksRecords) -> {
                var entry = entry(trash, source);
                var restore = new TrashEntry.Restore(topic.topicId(), lacksRecords || lacksRecords(entry));
                trash = trash.with(entry.withRestore(Optional.of(restore)));
            }
            case TrashRequest.FinishRestore(var source, var target, var upTo) -> {
                if (trash.sourceOf(target).equals(Optional.of(source.topic()))) {
                    boolean isComplete = !lacksRecords(entry(trash, source.topic()));
                    trash = withoutRestoreInto(trash, target);
                    trash = isComplete ? erased(state, trash, source, upTo) : trash;
                }
            }
        }
        return trash;
    }

    private static boolean lacksRecords(TrashEntry entry) {
        return entry.restore().filter(TrashEntry.Restore::lacksRecords).isPresent();
    }

    private static TrashEntry entry(TrashTable trash, TopicId id) {
        return trash.entry(id).orElseGet(() -> TrashEntry.empty(id));
    }

    private static TrashEntry stamped(TrashEntry entry, long nowMillis) {
        var stamped = entry.withFormers(entry.formers().stream()
                .map(one -> new TrashEntry.Former(one.configs(), one.stamp().orAt(nowMillis)))
                .toList());
        return entry.deletion()
                .map(one -> stamped.with(new TrashEntry.Deletion(
                        one.topic(),
                        one.stamp().orAt(nowMillis),
                        one.markers(),
                        one.copyOf(),
                        one.rules(),
                        one.user())))
                .orElse(stamped);
    }

    /// Stores the entry without what happened up to that index. A deleted topic keeps its former configs to its end.
    private static TrashTable dropping(TrashTable trash, TrashEntry entry, long upToIndex) {
        if (entry.deletion().isPresent()) {
            return entry.deletion().get().stamp().index() <= upToIndex ? trash.without(entry.id()) : trash.with(entry);
        }
        return trash.with(entry.withFormers(entry.formers().stream()
                .filter(one -> one.stamp().index() > upToIndex)
                .toList()));
    }

    private static TrashTable erased(MetadataState state, TrashTable trash, TrashRequest.Erasure erasure, long upTo) {
        var id = erasure.topic();
        var topic = state.topics().byId(id).or(() -> trash.deletedTopic(id));
        if (topic.isEmpty()) {
            return trash;
        }
        var entry = entry(trash, id);
        for (var before : erasure.before().entrySet()) {
            if (topic.get().partition(before.getKey()).isPresent()) {
                entry = entry.erasing(before.getKey(), before.getValue());
            }
        }
        return dropping(trash, entry, upTo);
    }

    private static TrashTable withoutRestoreInto(TrashTable trash, TopicId target) {
        return trash.sourceOf(target)
                .map(source -> trash.with(entry(trash, source).withRestore(Optional.empty())))
                .orElse(trash);
    }

    static TrashTable afterDeletion(MetadataState state, TopicImage topic, OptionalLong user) {
        var trash = withoutRestoreInto(state.trash(), topic.id());
        // A rehearsal can delete only its own topics, and leaves no trace of them.
        if (!trash.isOn()
                || ReservedTopics.contains(topic.name())
                || state.site().role() == SiteImage.Role.REHEARSING) {
            return trash.without(topic.id());
        }
        var copyOf = state.trash()
                .sourceOf(topic.id())
                .filter(source ->
                        state.has(Feature.COPIES_FREE_THE_TRASH) && !lacksRecords(entry(state.trash(), source)));
        var markers = state.has(Feature.TRASHED_MARKERS) ? TrashedMarkers.NONE_YET : TrashedMarkers.UNRECORDED;
        // The archive's own table has the heads.
        var deletion = new TrashEntry.Deletion(
                topic.withArchive(TopicArchive.empty(topic.id())),
                stamp(state),
                markers,
                copyOf,
                state.has(Feature.TRASHED_RULES) ? Optional.of(rules(state, topic.name())) : Optional.empty(),
                user);
        return TrashLimits.enforced(state, trash.with(entry(trash, topic.id()).with(deletion)), topic.id());
    }

    /// Returns the rules that decide who may see, restore or erase the topic. Beyond the limit somebody loses a right,
    /// but nobody gains one, because denials come first. The rules of those who may delete the topic follow.
    private static List<AccessRule> rules(MetadataState state, String topic) {
        var rules = state.access()
                .rules()
                .filter(rule -> rule.resource().type() == ResourceType.TOPIC
                        && rule.resource().matches(topic)
                        && !rule.resource().isEveryName())
                .toList();
        var owners = rules.stream()
                .filter(rule -> rule.operation().allows(Operation.DELETE))
                .map(AccessRule::principal)
                .collect(Collectors.toSet());
        return rules.stream()
                .sorted(Comparator.comparing(AccessRule::allow)
                        .thenComparing(rule -> !owners.contains(rule.principal())))
                .limit(MetadataLimits.TRASH_TOPIC_RULES_MAX)
                .toList();
    }

    /// A recovery can adopt a topic's logs under its old id, which makes it a live topic again.
    static TrashTable afterCreation(MetadataState state, TopicImage topic) {
        return state.trash().deletedTopic(topic.id()).isPresent()
                ? state.trash().without(topic.id())
                : state.trash();
    }

    static TrashTable afterChange(MetadataState state, TopicId id, Map<String, String> configs) {
        if (!state.has(Feature.TRASH)) {
            return state.trash();
        }
        var trash = TopicConfigs.isImporting(configs) ? state.trash() : withoutRestoreInto(state.trash(), id);
        var topic = state.topics().existing(id);
        var was = deciding(topic.configs());
        var is = deciding(configs);
        if (!trash.isOn()
                || ReservedTopics.contains(topic.name())
                || merged(was, is).equals(is)) {
            return trash;
        }
        var formers = new ArrayList<>(entry(trash, id).formers());
        formers.add(new TrashEntry.Former(was, stamp(state)));
        if (formers.size() > FORMERS_MAX) {
            // The two oldest become one, which only keeps the older values for longer.
            var oldest = formers.removeFirst();
            var next = formers.getFirst();
            formers.set(0, new TrashEntry.Former(merged(oldest.configs(), next.configs()), next.stamp()));
        }
        return trash.with(entry(trash, id).withFormers(formers));
    }

    private static TrashEntry.Stamp stamp(MetadataState state) {
        return new TrashEntry.Stamp(state.index(), OptionalLong.empty());
    }

    /// Returns the table after the settings or the feature level have changed. Switching the trash off empties it.
    static TrashTable afterSetting(MetadataState before, MetadataState after) {
        var trash = after.trash();
        if (!after.has(Feature.TRASH)) {
            return trash;
        }
        boolean isOnByDefault = trash.isOnByDefault()
                || after.has(Feature.ONE_SET_OF_DEFAULTS)
                || (before.featureLevel() == FeatureRange.FIRST_LEVEL
                        && before.topics().partitionCount() == 0);
        long keepMillis = stored(after)
                .map(text -> TopicConfigs.plain(KEEP_KEY, text.strip()))
                .filter(text -> text.matches("\\d{1,18}"))
                .map(Long::parseLong)
                .orElse(isOnByDefault ? KEEP_MILLIS_DEFAULT : 0);
        if (keepMillis == 0) {
            for (var entry : after.trash().entries().toList()) {
                trash = dropping(trash, entry, Long.MAX_VALUE);
            }
        }
        return trash.withSetting(isOnByDefault, keepMillis);
    }

    /// Records which deleted topics were erased on request. A topic also leaves the trash when it expires, when the
    /// trash is full or switched off, and when it is restored. None of that may erase a standby's copy (Y7).
    ///
    /// @param state the state before the erasures
    /// @param trash the table after them
    private static TrashTable withErased(MetadataState state, TrashTable trash, List<TrashRequest.Erasure> erasures) {
        if (!state.has(Feature.MIRRORED_DELETIONS) || state.site().role() == SiteImage.Role.REHEARSING) {
            return trash;
        }
        var deleted = new HashSet<>(state.topics().deleted());
        var erased = trash.erased()
                .plusAll(erasures.stream()
                        .map(TrashRequest.Erasure::topic)
                        .filter(id -> deleted.contains(id) && trash.entry(id).isEmpty())
                        // The unfinished copy of a restore leaves its source as it is.
                        .filter(id -> state.trash()
                                .entry(id)
                                .flatMap(TrashEntry::deletion)
                                .flatMap(TrashEntry.Deletion::copyOf)
                                .isEmpty())
                        .toList());
        return trash.withErased(
                erased.size() > MetadataLimits.DELETED_TOPICS_MAX
                        ? erased.minusAll(erased.stream()
                                .filter(id -> !deleted.contains(id))
                                .toList())
                        : erased);
    }
}
