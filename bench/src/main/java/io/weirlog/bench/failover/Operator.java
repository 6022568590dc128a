package io.weirlog.bench.failover;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/// Administers either product through Kafka's protocol.
final class Operator implements AutoCloseable {
    private static final int NO_LEADER = -1;

    private final Admin admin;

    Operator(String addresses) {
        admin = Admin.create(Map.of("bootstrap.servers", addresses));
    }

    void createTopic(String name) throws ExecutionException, InterruptedException {
        var replicas = Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2));
        admin.createTopics(List.of(new NewTopic(name, replicas).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
    }

    void shareFromStart(String group) throws ExecutionException, InterruptedException {
        var change =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(change)))
                .all()
                .get();
    }

    int activeController() throws ExecutionException, InterruptedException {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    Map<TopicPartition, Integer> leaders() throws ExecutionException, InterruptedException {
        var leaders = new HashMap<TopicPartition, Integer>();
        partitions().forEach((id, partition) -> leaders.put(id, leader(partition)));
        return leaders;
    }

    /// Returns whether all replicas are in sync and the preferred ones lead. Otherwise it asks for these.
    boolean restoreLeaders() throws InterruptedException {
        try {
            var partitions = partitions().values();
            if (partitions.stream()
                    .anyMatch(each -> each.isr().size() < each.replicas().size())) {
                return false;
            }
            if (partitions.stream()
                    .allMatch(each -> leader(each) == each.replicas().getFirst().id())) {
                return true;
            }
            admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
            return false;
        } catch (ExecutionException e) {
            System.err.println("the cluster does not answer: " + e.getCause());
            return false;
        }
    }

    private static int leader(TopicPartitionInfo partition) {
        return Optional.ofNullable(partition.leader()).map(Node::id).orElse(NO_LEADER);
    }

    private Map<TopicPartition, TopicPartitionInfo> partitions() throws ExecutionException, InterruptedException {
        var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names();
        var partitions = new HashMap<TopicPartition, TopicPartitionInfo>();
        for (var topic : admin.describeTopics(names.get()).allTopicNames().get().values()) {
            topic.partitions()
                    .forEach(each -> partitions.put(new TopicPartition(topic.name(), each.partition()), each));
        }
        return partitions;
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
