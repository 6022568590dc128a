package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.image.PartitionImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/// Decides when the active controller moves leaderships back to the preferred leaders. A returning broker leads
/// nothing, so without this the brokers that took over would carry its load indefinitely.
///
/// A periodic check finds the brokers that fail to lead more than a given percentage of the partitions that prefer
/// them. If such a broker is in service, elections are proposed for all those partitions in which it is in sync. They
/// go in bounded batches, one in flight at a time. The state machine validates each election again.
///
/// A returning broker need not wait for the next check: see [EarlyReturns].
public final class LeaderBalancer {
    /// @param percentMax the tolerated percentage of a broker's preferred partitions that it does not lead
    /// @param intervalIsSet whether a user has chosen the interval, which then rules out earlier checks
    public record Rules(boolean enabled, long intervalMillis, int percentMax, boolean intervalIsSet) {
        public Rules(boolean enabled, long intervalMillis, int percentMax) {
            this(enabled, intervalMillis, percentMax, true);
        }
    }

    private Rules rules;
    private final Deque<TopicPartition> waiting = new ArrayDeque<>();
    private OptionalLong nextCheckMillis = OptionalLong.empty();
    private boolean underWay;
    private final EarlyReturns early = new EarlyReturns();

    public LeaderBalancer(Rules rules) {
        this.rules = rules;
    }

    /// This node is the active controller now. The first check is due after a whole interval: brokers may just be
    /// coming back.
    public void activate(long nowMillis) {
        deactivate();
        nextCheckMillis = OptionalLong.of(nowMillis + rules.intervalMillis());
    }

    /// Replaces the rules. If they differ, the next check is due after the new interval.
    public void reconfigure(Rules next, long nowMillis) {
        if (!next.equals(rules) && nextCheckMillis.isPresent()) {
            waiting.clear();
            nextCheckMillis = OptionalLong.of(nowMillis + next.intervalMillis());
        }
        rules = next;
    }

    public void deactivate() {
        waiting.clear();
        early.clear();
        underWay = false;
        nextCheckMillis = OptionalLong.empty();
    }

    /// Returns the elections to propose now, or none while a batch is in flight. Call [#ended] after each batch.
    public List<TopicPartition> tick(MetadataImage image, long nowMillis) {
        if (!rules.enabled() || underWay || nextCheckMillis.isEmpty()) {
            return List.of();
        }
        if (waiting.isEmpty() && nowMillis >= nextCheckMillis.getAsLong()) {
            nextCheckMillis = OptionalLong.of(nowMillis + rules.intervalMillis());
            waiting.addAll(elections(image, rules.percentMax()));
        }
        if (waiting.isEmpty() && !rules.intervalIsSet() && early.looks(image, nowMillis)) {
            waiting.addAll(earlyElections(image, nowMillis));
        }
        var batch = new ArrayList<TopicPartition>();
        while (!waiting.isEmpty() && batch.size() < MetadataLimits.ELECTIONS_PER_COMMAND_MAX) {
            batch.add(waiting.remove());
        }
        underWay = !batch.isEmpty();
        return batch;
    }

    /// Ends the batch in flight. If it got no reply, the remaining elections wait for the next check.
    public void ended(boolean answered) {
        underWay = false;
        if (!answered) {
            waiting.clear();
        }
    }

    private List<TopicPartition> earlyElections(MetadataImage image, long nowMillis) {
        var ready = preferences(image);
        ready.values()
                .removeIf(preference -> !preference.isOutOfBalance(rules.percentMax())
                        || preference.possible.size() < preference.ledByOthers);
        return early.due(ready.keySet(), nowMillis).stream()
                .flatMap(broker -> Objects.requireNonNull(ready.get(broker)).possible.stream())
                .toList();
    }

    private static final class Preference {
        int partitions;
        int ledByOthers;
        final List<TopicPartition> possible = new ArrayList<>();

        boolean isOutOfBalance(int percentMax) {
            return ledByOthers * 100L > (long) partitions * percentMax;
        }
    }

    /// Returns all elections that are due, ordered by preferred broker and then by topic name.
    static List<TopicPartition> elections(MetadataImage image, int percentMax) {
        var preferences = preferences(image);
        return image.brokers().stream()
                .flatMap(broker -> Optional.ofNullable(preferences.get(broker.id())).stream())
                .filter(preference -> preference.isOutOfBalance(percentMax))
                .flatMap(preference -> preference.possible.stream())
                .toList();
    }

    private static Map<BrokerId, Preference> preferences(MetadataImage image) {
        Map<BrokerId, Preference> preferences = new HashMap<>();
        for (var topic : image.topics()) {
            for (var partition : topic.partitions()) {
                var preferred = partition.replicas().getFirst();
                var preference = preferences.computeIfAbsent(preferred, _ -> new Preference());
                preference.partitions++;
                if (!partition.leader().equals(Optional.of(preferred))) {
                    preference.ledByOthers++;
                    if (canLead(image, partition, preferred)) {
                        preference.possible.add(new TopicPartition(topic.id(), partition.partition()));
                    }
                }
            }
        }
        return preferences;
    }

    private static boolean canLead(MetadataImage image, PartitionImage partition, BrokerId preferred) {
        return partition.inSyncReplicas().contains(preferred)
                && image.broker(preferred)
                        .filter(broker -> !broker.fenced() && !broker.draining())
                        .isPresent();
    }
}
