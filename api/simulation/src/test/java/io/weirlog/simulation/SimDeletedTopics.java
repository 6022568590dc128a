package io.weirlog.simulation;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.partition.PartitionView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/// Creates another topic, writes to it and deletes it, again and again under one name. It ends deleted, on all brokers.
/// A new topic has none of its predecessors' records, and a restored one continues its archive.
final class SimDeletedTopics implements Activity {
    static final String PREFIX = "passing-";

    private final ClusterSim cluster;
    private final Random random;
    private final Map<String, String> configs = new HashMap<>();
    private final boolean restores;
    private final String name;
    private final Set<TopicPartition> led = new HashSet<>();
    /// The value of the first record that each topic may have.
    private final Map<TopicId, Long> firstValues = new LinkedHashMap<>();

    SimDeletedTopics(ClusterSim cluster, boolean restores) {
        this.cluster = cluster;
        this.restores = restores;
        this.name = PREFIX + (restores ? "restored" : "deleted");
        this.random = cluster.world.random(name);
    }

    @Override
    public void start() {
        if (restores) {
            if (cluster.archive.isEmpty()) {
                return;
            }
            configs.putAll(cluster.archive.get().plan.configs());
            configs.put(TopicConfigs.REMOTE_STORAGE_ENABLE, "true");
        }
        configs.put(TopicConfigs.SEGMENT_INDEX_BYTES, "64");
        configs.put(TopicConfigs.DURABILITY, cluster.plan.durability().configValue());
        configs.put(TopicConfigs.RETENTION_MS, "-1");
        configs.put(TopicConfigs.RETENTION_BYTES, "-1");
        next();
    }

    private Optional<TopicImage> topic() {
        return MetadataImage.of(cluster.metadata.latest()).topic(name);
    }

    @Override
    public Optional<String> unrest() {
        return topic().map(_ -> name + " is not deleted yet")
                .or(() -> cluster.nodes().stream()
                        .filter(this::keepsLog)
                        .map(node -> "M3: " + node + " keeps the deleted topic " + name)
                        .findFirst());
    }

    private boolean keepsLog(SimNode node) {
        return node.folders().stream().anyMatch(folder -> node.disk().exists(folder.resolve(name + "-0")));
    }

    private void next() {
        cluster.world.after(10_000 + random.nextInt(80_000), this::next);
        var topic = topic();
        if (topic.isEmpty()) {
            if (!cluster.isCalm() && random.nextInt(3) == 0) {
                create();
            }
        } else if (cluster.isCalm() || random.nextInt(10) == 0) {
            cluster.metadata.propose(new MetadataCommand.DeleteTopic(cluster.metadata.newRequest(), name), _ -> {});
        } else {
            topic.get()
                    .partitions()
                    .getFirst()
                    .leader()
                    .flatMap(leader -> cluster.node(leader.value()).life())
                    .filter(SimLife::isOpen)
                    .ifPresent(life -> life.here(() -> topic().ifPresent(latest -> append(life, latest))));
        }
    }

    private void create() {
        var metadata = cluster.metadata;
        var topic = new NewTopic(name, new TopicId(new UUID(restores ? 2 : 3, firstValues.size() + 1)), 1, 2, configs);
        firstValues.put(topic.topicId(), cluster.producers.nextValue());
        var deleted = metadata.latest().archives().deleted();
        metadata.propose(
                !restores || deleted.isEmpty() || random.nextInt(4) == 0
                        ? new MetadataCommand.CreateTopic(metadata.newRequest(), topic)
                        : new MetadataCommand.AlterArchive(
                                metadata.newRequest(),
                                new ArchiveRequest.UndeleteTopic(
                                        topic, deleted.getLast().topic().id())),
                _ -> {});
    }

    private void append(SimLife life, TopicImage topic) {
        var id = new TopicPartition(topic.id(), 0);
        if (!(life.view(id).orElse(null) instanceof PartitionView.Leading leading)
                || !leading.epoch().equals(topic.partitions().getFirst().leaderEpoch())) {
            return;
        }
        if (restores) {
            checkRestored(life, topic, leading);
        } else {
            checkNew(new ReplicaOracle.Copy(life, id), leading.log());
        }
        cluster.producers.appendUnwatched(life, id, random);
    }

    private void checkNew(ReplicaOracle.Copy copy, PartitionLog log) {
        long first = Objects.requireNonNull(firstValues.get(copy.id().topicId()));
        ReplicaOracle.forEach(
                copy,
                log,
                0,
                1,
                (_, entry) -> ClusterOracle.check(
                        entry.value() >= first, "M3: %s of %s has %s of a deleted topic", copy, name, entry));
        if (led.add(copy.id()) && led.size() > 1) {
            cluster.world.tookEffect(Operation.TOPIC_DELETIONS);
        }
    }

    private void checkRestored(SimLife life, TopicImage topic, PartitionView.Leading leading) {
        var id = new TopicPartition(topic.id(), 0);
        var oracle = cluster.archive.orElseThrow().oracle;
        var folder = new TopicPartition(topic.archive().id(), 0);
        oracle.look(life, folder, leading.log());
        oracle.leads(new ReplicaOracle.Copy(life, id), leading.log(), oracle.truth(folder));
        if (!folder.equals(id)) {
            cluster.world.tookEffect(Operation.TOPIC_RESTORES);
        }
    }
}
