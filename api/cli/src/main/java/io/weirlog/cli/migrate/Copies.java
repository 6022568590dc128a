package io.weirlog.cli.migrate;

import io.weirlog.client.Admin;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.TopicDescription;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.SourceTopic;
import io.weirlog.v1.ErrorReason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The copies in Weirlog. With `importing=true` they are closed to other writers.
final class Copies {
    private static final String IMPORTING = "importing";
    private static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
    private static final long USUAL_REQUEST_BYTES_MAX = 8 << 20;

    private final Admin admin;
    private final ComparedOffsets marks;
    private final MigrationOptions options;

    Copies(Admin admin, ComparedOffsets marks, MigrationOptions options) {
        this.admin = admin;
        this.marks = marks;
        this.options = options;
    }

    /// Looks for the copy of a topic.
    TopicPlan.Copy find(SourceTopic original) {
        TopicDescription copy;
        try {
            copy = admin.describeTopic(original.name());
        } catch (WeirlogException e) {
            return switch (e.reason()) {
                case ERROR_REASON_UNKNOWN_TOPIC -> new TopicPlan.Copy.Missing();
                default -> throw e;
            };
        }
        if (copy.configs().isEmpty()) {
            return new TopicPlan.Copy.Unknown(
                    "the configs of the copy are hidden: they need the right describe-configs");
        }
        if (!isImporting(copy)) {
            return new TopicPlan.Copy.Open(marks.has(new PartitionRef(original.name(), 0)));
        }
        var starts = admin.listOffsets(original.name(), StartAt.earliest());
        var ends = admin.listOffsets(original.name(), StartAt.latest());
        return new TopicPlan.Copy.Begun(IntStream.range(0, starts.size())
                .mapToObj(partition -> new TopicPlan.Extent(
                        starts.get(partition).offset().orElse(0),
                        ends.get(partition).offset().orElse(0),
                        marks.of(new PartitionRef(original.name(), partition))))
                .toList());
    }

    private static boolean isImporting(TopicDescription topic) {
        return topic.configs().stream()
                .anyMatch(config -> config.key().equals(IMPORTING) && Boolean.parseBoolean(config.value()));
    }

    /// Creates the copy if it is missing, and adds any partitions that the original has gained.
    void prepare(TopicPlan plan, Consumer<String> notes) throws MigrationFailed {
        var original = plan.topic();
        var partitions = partitions(original);
        switch (plan.copy()) {
            case TopicPlan.Copy.Missing() -> admin.createTopic(copyOf(original, notes));
            case TopicPlan.Copy.Begun(var extents) -> {
                requireSameOriginal(original);
                if (extents.size() < original.partitions()) {
                    admin.createPartitions(original.name(), original.partitions());
                }
            }
            case TopicPlan.Copy.Open _, TopicPlan.Copy.Unknown _ ->
                throw new IllegalStateException(original.name() + " is not to be copied");
        }
        marks.begin(partitions, original.id());
    }

    /// Fails where [#prepare] or the copy of a partition would fail at once. Changes nothing.
    void validate(TopicPlan plan, Consumer<String> notes) throws MigrationFailed {
        if (plan.copy() instanceof TopicPlan.Copy.Missing) {
            admin.validateTopic(copyOf(plan.topic(), notes));
        } else {
            requireSameOriginal(plan.topic());
        }
        for (var range : plan.ranges().entrySet()) {
            PartitionCopy.requireNoShorter(
                    new PartitionRef(plan.name(), range.getKey()), range.getValue(), plan.extent(range.getKey()));
        }
        if (plan.topic().batchBytesMax() > USUAL_REQUEST_BYTES_MAX) {
            notes.accept("it may have batches above Weirlog's default max.request.bytes of 8MiB, which would stop the"
                    + " copy: raise that key on the brokers first");
        }
    }

    private void requireSameOriginal(SourceTopic original) throws MigrationFailed {
        if (partitions(original).stream().anyMatch(partition -> marks.isOfAnother(partition, original.id()))) {
            throw new MigrationFailed(
                    "it was deleted and recreated in Kafka after the copy began: delete the copy and start again");
        }
    }

    private NewTopic copyOf(SourceTopic original, Consumer<String> notes) {
        var configs = new HashMap<>(original.configs());
        var changes = new TreeMap<>(original.changes());
        long wanted = original.inSyncReplicasMin();
        long possible = wanted;
        // Only the cluster knows its default replication factor.
        while (possible > 1 && isTooMany(original.name(), possible)) {
            possible--;
        }
        if (possible < wanted) {
            configs.put(MIN_INSYNC_REPLICAS, Long.toString(possible));
            changes.put(
                    MIN_INSYNC_REPLICAS,
                    MIN_INSYNC_REPLICAS + " becomes " + possible + ", the replication factor of the copy");
        }
        changes.keySet().removeAll(options.configs().keySet());
        changes.values().forEach(notes);
        configs.putAll(options.configs());
        configs.put(IMPORTING, "true");
        return new NewTopic(
                original.name(), OptionalInt.of(original.partitions()), options.replicationFactor(), configs);
    }

    private boolean isTooMany(String topic, long inSyncMin) {
        try {
            admin.validateTopic(new NewTopic(
                    topic,
                    OptionalInt.of(1),
                    options.replicationFactor(),
                    Map.of(MIN_INSYNC_REPLICAS, Long.toString(inSyncMin))));
            return false;
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_INVALID_CONFIG) {
                throw e;
            }
            return true;
        }
    }

    private static List<PartitionRef> partitions(SourceTopic topic) {
        return IntStream.range(0, topic.partitions())
                .mapToObj(partition -> new PartitionRef(topic.name(), partition))
                .toList();
    }

    /// Opens the topic to writers.
    void open(String topic) {
        admin.alterTopic(topic, Map.of(), Set.of(IMPORTING));
    }
}
