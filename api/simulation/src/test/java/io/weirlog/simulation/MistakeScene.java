package io.weirlog.simulation;

import com.google.protobuf.util.Durations;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.Uuids;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// The topic that a mistake strikes, with its neighbour and its readers. See [SimMistakes].
///
/// @param neighbour exists only if the plan has one, as does the queue
record MistakeScene(
        ClusterSim cluster,
        MistakePlan plan,
        SimCaller caller,
        SimLedger ledger,
        SimLedger neighbour,
        SimLedgerGroup group,
        SimLedgerQueue queue) {
    /// The names of all copies begin with it.
    static final String NAME = SimDeletedTopics.PREFIX + "mistaken";

    private static final TopicId SOURCE = new TopicId(new UUID(29, 1));

    static MistakeScene of(ClusterSim cluster, MistakePlan plan) {
        var caller = new SimCaller(cluster, cluster.world.random("mistakes"));
        var ledger = new SimLedger(new SimInternalTopic(cluster, NAME, SOURCE), caller);
        var beside = new SimInternalTopic(cluster, SimDeletedTopics.PREFIX + "neighbour", new TopicId(new UUID(29, 2)));
        return new MistakeScene(
                cluster,
                plan,
                caller,
                ledger,
                new SimLedger(beside, caller),
                new SimLedgerGroup(ledger, caller),
                new SimLedgerQueue(ledger, caller));
    }

    /// Whether a partition of the archive belongs to the topic or to a copy of it. A ledger judges their records.
    static boolean owns(ClusterSim cluster, TopicPartition id) {
        var state = cluster.metadata.latest();
        return id.topicId().equals(SOURCE)
                || MetadataImage.of(state).topics().stream()
                        .anyMatch(topic -> topic.name().startsWith(NAME)
                                && topic.archive().id().equals(id.topicId()));
    }

    /// Brokers would create these with many more partitions.
    List<SimInternalTopic> internalTopics() {
        var topics = new ArrayList<>(List.of(cluster.groups.topic));
        if (plan.hasQueue()) {
            topics.add(SimQueues.topic(cluster, InternalTopics.QUEUES));
        }
        if (plan.has(MistakePlan.Trait.TRANSACTIONS)) {
            topics.add(cluster.transactions.topic);
        }
        return topics;
    }

    /// Makes one attempt to write a record.
    void write(long timeMillis) {
        if (!plan.has(MistakePlan.Trait.TRANSACTIONS)) {
            ledger.write(timeMillis);
            return;
        }
        var sent = ledger.newRecord(timeMillis);
        var both = List.of(ledger, neighbour);
        var request =
                WriteRequest.newBuilder().setRequestId(caller.newRequestId()).setTimeout(Durations.fromSeconds(1));
        both.forEach(each -> request.addRecordsBuilder()
                .setTopic(each.topic.name())
                .setTopicId(Uuids.bytes(each.topic.id()))
                .setPartition(0)
                .addRecords(each.send(sent)));
        caller.call(TransactionServiceGrpc.getWriteMethod(), request.build()).ifPresent(response -> {
            // The answer does not name a topic that was deleted meanwhile.
            for (var written : response.getRecordsList()) {
                (written.getTopic().equals(neighbour.topic.name()) ? neighbour : ledger)
                        .acknowledge(sent, written.getBaseOffset());
            }
        });
    }

    MetadataImage image() {
        return MetadataImage.of(cluster.metadata.latest());
    }

    boolean exists() {
        return image().topic(SOURCE).isPresent();
    }

    /// Returns the source as it is, or as it was at its deletion.
    TopicImage source() {
        return image().topic(SOURCE)
                .or(() -> image().trash().deletedTopic(SOURCE))
                .orElseThrow(() -> new ClusterOracle.Violation("U1: lost: the trash does not know " + NAME));
    }

    List<TopicImage> copies() {
        return image().topics().stream()
                .filter(topic -> topic.name().startsWith(NAME) && !topic.id().equals(SOURCE))
                .toList();
    }

    /// Returns the source, its neighbour and the copies, whether they exist or not.
    Stream<SimInternalTopic> topics() {
        return Stream.concat(
                Stream.of(ledger.topic, neighbour.topic), copies().stream().map(this::topic));
    }

    SimInternalTopic topic(TopicImage copy) {
        return new SimInternalTopic(cluster, copy.name(), copy.id());
    }
}
