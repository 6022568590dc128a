package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.ClusterFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ElectLeadersOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/// Administers either product through Kafka's protocol.
///
/// A fault's victim may still have the metadata from before the fault. Kafka's `Admin` asks any node, so this class
/// sends its own requests for metadata.
final class Operator implements AutoCloseable {
    private static final int ELECTION_MILLIS_MAX = 5_000;

    private final List<KafkaConnection> nodes = new ArrayList<>();
    private final Admin admin;

    /// @param addresses those of all nodes in the order of their ids, separated by commas
    Operator(String addresses, ClusterFolder folder) throws IOException {
        for (var address : addresses.split(",", -1)) {
            nodes.add(new KafkaConnection(address, folder));
        }
        admin = Admin.create(folder.kafkaClient(addresses));
    }

    /// Each rack leads one partition. Of six brokers, one half leads and the other follows. Then two pairs of brokers
    /// copy records over each cable between racks, and the demotion of one broker cannot relieve it.
    void createTopic(String name, boolean firstHalfLeads) throws ExecutionException, InterruptedException {
        int secondHalf = nodes.size() - Stage.RACKS;
        int leaders = 1 + (firstHalfLeads ? 0 : secondHalf);
        int followers = 1 + (firstHalfLeads ? secondHalf : 0);
        var replicas = new HashMap<Integer, List<Integer>>();
        for (int rack = 0; rack < Stage.RACKS; rack++) {
            replicas.put(
                    rack,
                    List.of(
                            leaders + rack,
                            followers + (rack + 1) % Stage.RACKS,
                            followers + (rack + 2) % Stage.RACKS));
        }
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

    /// Returns the leaders of all partitions, also the internal ones, as this node knows them.
    Map<TopicPartition, Integer> leaders(int node) throws IOException {
        var leaders = new HashMap<TopicPartition, Integer>();
        partitions(node).forEach((id, partition) -> leaders.put(id, partition.leaderId()));
        return leaders;
    }

    /// Returns the brokers that this node knows to be in service.
    Set<Integer> brokers(int node) throws IOException {
        return nodes.get(node - 1).metadata().brokers().stream().map(Node::id).collect(Collectors.toSet());
    }

    /// Returns why the replicas are not all in sync, if any node says so.
    Optional<String> outOfSync() {
        return find(
                "out of sync",
                each -> each.isrNodes().size() < each.replicaNodes().size());
    }

    /// Returns why the preferred replicas do not all lead, if any node says so.
    Optional<String> ledByAnother() {
        return find(
                "led by another", each -> each.leaderId() != each.replicaNodes().getFirst());
    }

    private Optional<String> find(String flaw, Predicate<MetadataResponsePartition> hasFlaw) {
        for (int node = 1; node <= nodes.size(); node++) {
            try {
                for (var partition : partitions(node).entrySet()) {
                    if (hasFlaw.test(partition.getValue())) {
                        return Optional.of("node " + node + " says that " + partition.getKey() + " is " + flaw);
                    }
                }
            } catch (IOException e) {
                return Optional.of("node " + node + " does not answer: " + e);
            }
        }
        return Optional.empty();
    }

    /// Asks for the preferred leaders, which the products would restore only after minutes.
    void electPreferred() throws InterruptedException {
        try {
            admin.electLeaders(ElectionType.PREFERRED, null, new ElectLeadersOptions().timeoutMs(ELECTION_MILLIS_MAX))
                    .partitions()
                    .get();
        } catch (ExecutionException e) {
            System.err.println("the election has failed: " + e.getCause());
        }
    }

    private Map<TopicPartition, MetadataResponsePartition> partitions(int node) throws IOException {
        var partitions = new HashMap<TopicPartition, MetadataResponsePartition>();
        for (var topic : nodes.get(node - 1).metadata().data().topics()) {
            topic.partitions()
                    .forEach(each -> partitions.put(new TopicPartition(topic.name(), each.partitionIndex()), each));
        }
        return partitions;
    }

    @Override
    public void close() throws IOException {
        admin.close(Duration.ZERO);
        for (var node : nodes) {
            node.close();
        }
    }
}
