package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.cluster.LoadedCluster.NODES;
import static io.weirlog.deploy.cluster.LoadedCluster.TOPIC;
import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.InternalTopics.OFFSETS;

import io.weirlog.client.PartitionDescription;
import io.weirlog.client.PartitionRef;
import io.weirlog.deploy.cluster.BitFlip.Victims;
import io.weirlog.deploy.cluster.StoredLog.Age;
import io.weirlog.deploy.cluster.StoredLog.Batch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/// Plans damage to replicated batches of a [LoadedCluster], does it, and waits until the batches are back.
final class DiskFaults {
    /// One for each replica.
    private static final int BATCHES_MIN = 3;

    private final LoadedCluster cluster;
    private final List<Planned> planned = new ArrayList<>();
    private int repaired;

    @FunctionalInterface
    interface Harm {
        void apply(StoredLog log, Batch batch) throws Exception;
    }

    private record Planned(String name, StoredLog log, Batch batch, Harm harm) {}

    DiskFaults(LoadedCluster cluster) {
        this.cluster = cluster;
    }

    /// Waits until all partitions have old segments. From then on only a repair closes an active segment.
    void fillOldSegments() throws IOException {
        for (var topic : List.of(TOPIC, OFFSETS)) {
            for (var partition : cluster.partitions(topic)) {
                awaitReplicated(new PartitionRef(topic, partition.partition()), NODES, Age.OLD);
            }
            cluster.alter(topic, Map.of("segment.bytes", "1073741824"));
        }
    }

    /// Plans one flip in each of the first partitions of a topic.
    ///
    /// @param bit counted from the lowest bit of each field
    void planFlips(String topic, List<BitFlip> flips, int bit) throws IOException {
        var partitions = cluster.partitions(topic);
        for (var index = 0; index < flips.size(); index++) {
            var flip = flips.get(index);
            var name = "bit " + bit + " of " + flip;
            plan(
                    name,
                    topic,
                    partitions.get(index),
                    flip.victims(),
                    flip.age(),
                    (_, one) -> one.flip(flip.field(), bit));
        }
    }

    /// Gives each victim another batch, so each batch keeps a good copy.
    void plan(String name, String topic, PartitionDescription partition, Victims victims, Age age, Harm harm)
            throws IOException {
        var leader = partition.leader().orElseThrow().broker().value();
        var nodes = switch (victims) {
            case LEADER -> List.of(leader);
            case FOLLOWER -> List.of(leader % NODES.size() + 1);
            case ALL -> NODES;
        };
        var ref = new PartitionRef(topic, partition.partition());
        var offsets = awaitReplicated(ref, nodes, age);
        for (var index = 0; index < nodes.size(); index++) {
            var log = cluster.log(nodes.get(index), ref);
            // Three victims get the first, the middle and the last batch.
            var offset = offsets.get(nodes.size() == 1 ? 1 : index * (offsets.size() - 1) / 2);
            var batch =
                    log.batches(age).getOrDefault(offset, log.batches(Age.OLD).get(offset));
            planned.add(new Planned(name, log, Objects.requireNonNull(batch), harm));
        }
    }

    /// Returns the base offsets of batches that all replicas have, those of these nodes in segments of this age.
    private List<Long> awaitReplicated(PartitionRef partition, List<Integer> nodes, Age age) throws IOException {
        var offsets = new TreeSet<Long>();
        await(() -> partition + " has only " + offsets + " in " + age + " segments", () -> {
            offsets.clear();
            offsets.addAll(cluster.log(nodes.getFirst(), partition).batches(age).keySet());
            for (var node : NODES) {
                var log = cluster.log(node, partition);
                var stored = log.batches(age);
                if (!nodes.contains(node)) {
                    stored.putAll(log.batches(age == Age.OLD ? Age.ACTIVE : Age.OLD));
                }
                offsets.retainAll(stored.keySet());
            }
            if (offsets.size() < BATCHES_MIN && partition.topic().equals(OFFSETS)) {
                cluster.commitMore();
            }
            return offsets.size() >= BATCHES_MIN;
        });
        return List.copyOf(offsets);
    }

    void strike() throws Exception {
        for (var one : planned) {
            one.harm().apply(one.log(), one.batch());
        }
    }

    /// Returns how many of the harmed batches are not back yet.
    int unrepaired() throws IOException {
        var count = 0;
        for (var one : planned) {
            count += one.log().holds(one.batch()) ? 0 : 1;
        }
        return count;
    }

    /// Returns how many harmed batches [#awaitRepaired] has seen come back.
    int repaired() {
        return repaired;
    }

    /// Waits until the files have the original bytes again, and health reports no problem.
    void awaitRepaired() throws IOException {
        for (var one : planned) {
            await(
                    one.log().directory() + " gets offset " + one.batch().baseOffset() + " back after " + one.name(),
                    () -> one.log().holds(one.batch()));
        }
        repaired += planned.size();
        planned.clear();
        cluster.awaitHealthy();
    }
}
