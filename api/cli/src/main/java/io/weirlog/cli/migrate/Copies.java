package io.weirlog.cli.migrate;

import static io.weirlog.kafka.migrate.ConfigNames.IMPORTING;
import static io.weirlog.kafka.migrate.ConfigNames.MIGRATION;

import io.grpc.Status;
import io.weirlog.client.Admin;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.TopicDescription;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.ConfigNames;
import io.weirlog.kafka.migrate.SourceTopic;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.MirrorMark;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// The copies in Weirlog. With `importing=true` they are closed to other writers.
final class Copies {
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
        if (isImporting(copy)
                && copy.configs().stream().anyMatch(config -> config.key().equals(MirrorMark.CONFIG))) {
            return new TopicPlan.Copy.Unknown(
                    "this cluster is a standby or demoted: migrate to the primary, or run weirlog mirror promote");
        }
        var proof = Proof.of(copy);
        if (!isImporting(copy)) {
            return new TopicPlan.Copy.Open(proof.isPresent() || marks.has(new PartitionRef(original.name(), 0)));
        }
        var starts = admin.listOffsets(original.name(), StartAt.earliest());
        var ends = admin.listOffsets(original.name(), StartAt.latest());
        return new TopicPlan.Copy.Begun(
                IntStream.range(0, starts.size())
                        .mapToObj(partition -> new TopicPlan.Extent(
                                starts.get(partition).offset().orElse(0),
                                ends.get(partition).offset().orElse(0),
                                marks.of(new PartitionRef(original.name(), partition)),
                                proof.filter(Proof::compared)
                                        .map(known -> known.end(partition))
                                        .orElse(0L)))
                        .toList(),
                proof.filter(Proof::compacted).isPresent());
    }

    private static boolean isImporting(TopicDescription topic) {
        return topic.configs().stream()
                .anyMatch(config -> config.key().equals(IMPORTING) && Boolean.parseBoolean(config.value()));
    }

    /// Creates the copy if it is missing, or gives it the partitions and configs that the original has now.
    void prepare(TopicPlan plan, Consumer<String> notes) throws MigrationFailed {
        var original = plan.topic();
        var partitions = partitions(original);
        switch (plan.copy()) {
            case TopicPlan.Copy.Missing() -> admin.createTopic(copyOf(original, notes));
            case TopicPlan.Copy.Begun(var extents, var _) -> {
                alter(original, UnaryOperator.identity(), Set.of(), notes);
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
            var changes = configs(plan.topic(), closedCopy(plan.topic()), notes).changes();
            if (!changes.isEmpty()) {
                admin.validateConfigs(plan.name(), changes);
            }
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

    /// Returns whether the copy was made from an earlier topic of the same name.
    boolean isOfAnother(SourceTopic original, TopicDescription copy) {
        return Proof.of(copy)
                .map(proof -> !proof.source().equals(original.id()))
                .orElseGet(() -> partitions(original).stream()
                        .anyMatch(partition -> marks.isOfAnother(partition, original.id())));
    }

    TopicDescription closedCopy(SourceTopic original) throws MigrationFailed {
        var copy = admin.describeTopic(original.name());
        if (!isImporting(copy)) {
            throw new MigrationFailed(
                    "the copy was opened meanwhile, or its configs are hidden: they need the right describe-configs");
        }
        if (isOfAnother(original, copy)) {
            throw new MigrationFailed(
                    "it was deleted and recreated in Kafka after the copy began: delete the copy and start again");
        }
        int factor = replicationFactor(copy);
        if (options.replicationFactor().orElse(factor) != factor) {
            throw new MigrationFailed("the copy has the replication factor " + factor + ", which -r cannot change:"
                    + " omit -r, or delete the copy and start again");
        }
        return copy;
    }

    static int replicationFactor(TopicDescription copy) {
        var first = copy.partitions().getFirst();
        return first.replicas().size() - first.addingReplicas().size();
    }

    private NewTopic copyOf(SourceTopic original, Consumer<String> notes) {
        long inSyncMax = original.inSyncReplicasMin();
        // Only the cluster knows its default replication factor.
        while (inSyncMax > 1
                && !accepts(original.name(), Map.of(ConfigNames.MIN_INSYNC_REPLICAS, Long.toString(inSyncMax)))) {
            inSyncMax--;
        }
        var wanted = new CopyConfigs(original, options.configs(), inSyncMax, staysTiered(original), notes).ofNewCopy();
        var configs = withProof(wanted.changes(), wanted.proof().compactedIf(original.isCompacted()));
        configs.put(IMPORTING, "true");
        return new NewTopic(
                original.name(), OptionalInt.of(original.partitions()), options.replicationFactor(), configs);
    }

    private CopyConfigs.Result configs(SourceTopic original, TopicDescription copy, Consumer<String> notes)
            throws MigrationFailed {
        return new CopyConfigs(original, options.configs(), replicationFactor(copy), staysTiered(original), notes)
                .ofCopy(copy.configs(), Proof.of(copy));
    }

    /// Returns whether the original is tiered, and the cluster has an archive for its copy.
    boolean staysTiered(SourceTopic original) {
        if (original.tiering().isEmpty()) {
            return false;
        }
        // These configs are valid together, so only a missing archive can be the reason for a refusal.
        var configs = Map.of(
                ConfigNames.REMOTE_STORAGE_ENABLE,
                "true",
                ConfigNames.LOCAL_RETENTION_MS,
                "-2",
                ConfigNames.LOCAL_RETENTION_BYTES,
                "-2");
        try {
            return isValid(() ->
                    admin.validateConfigs(admin.describeTopic(original.name()).name(), configs));
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) {
                throw e;
            }
            return accepts(original.name(), configs);
        }
    }

    private boolean accepts(String topic, Map<String, String> configs) {
        return isValid(() ->
                admin.validateTopic(new NewTopic(topic, OptionalInt.of(1), options.replicationFactor(), configs)));
    }

    private static boolean isValid(Runnable validation) {
        try {
            validation.run();
            return true;
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_INVALID_CONFIG) {
                throw e;
            }
            return false;
        }
    }

    private Map<String, String> withProof(Map<String, String> configs, Proof proof) {
        var all = new HashMap<>(configs);
        all.put(MIGRATION, proof.text());
        return all;
    }

    /// Changes the configs and the proof in one command, so that a killed run leaves them consistent.
    private void alter(SourceTopic original, UnaryOperator<Proof> progress, Set<String> deleted, Consumer<String> notes)
            throws MigrationFailed {
        var wanted = configs(original, closedCopy(original), notes);
        var changes = withProof(wanted.changes(), progress.apply(wanted.proof().compactedIf(original.isCompacted())));
        try {
            if (!changes.isEmpty() || !deleted.isEmpty()) {
                admin.alterTopic(original.name(), changes, deleted);
            }
        } catch (WeirlogException e) {
            // A user without ALTER_CONFIGS can still copy. The next run then proves more again.
            if (e.code() != Status.Code.PERMISSION_DENIED || !wanted.changes().isEmpty() || !deleted.isEmpty()) {
                throw e;
            }
        }
    }

    private static List<PartitionRef> partitions(SourceTopic topic) {
        return IntStream.range(0, topic.partitions())
                .mapToObj(partition -> new PartitionRef(topic.name(), partition))
                .toList();
    }

    /// Records that both sides agree before these offsets.
    void proved(SourceTopic original, List<Long> ends, Consumer<String> notes) throws MigrationFailed {
        alter(original, proof -> proof.upTo(ends), Set.of(), notes);
    }

    /// Opens the topic to writers, with the configs of the original.
    void open(SourceTopic original, List<Long> ends, Set<String> readers, Consumer<String> notes)
            throws MigrationFailed {
        if (readers.size() > MovedGroups.COUNT_MAX) {
            notes.accept("its groups are too many to record, so do not repeat --finish for it");
        }
        alter(
                original,
                proof -> proof.upTo(ends)
                        .finishedAt(Instant.now(), options.compares())
                        .withReaders(MovedGroups.of(readers)),
                Set.of(IMPORTING),
                notes);
    }
}
