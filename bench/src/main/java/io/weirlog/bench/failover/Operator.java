package io.weirlog.bench.failover;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ElectLeadersOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/// Administers either product through Kafka's protocol.
///
/// A fault's victim may still have the metadata from before the fault. Kafka's `Admin` asks any node, so this class
/// sends its own requests for metadata.
final class Operator implements AutoCloseable {
    private static final short METADATA_VERSION = 12;
    private static final int ANSWER_MILLIS_MAX = 30_000;
    private static final int ELECTION_MILLIS_MAX = 5_000;

    private final List<String> addresses;
    private final Admin admin;

    /// @param addresses those of all nodes in the order of their ids, separated by commas
    Operator(String addresses) {
        this.addresses = List.of(addresses.split(",", -1));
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

    /// Returns the leaders of all partitions, also the internal ones, as this node knows them.
    Map<TopicPartition, Integer> leaders(int node) throws IOException {
        var leaders = new HashMap<TopicPartition, Integer>();
        partitions(node).forEach((id, partition) -> leaders.put(id, partition.leaderId()));
        return leaders;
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
        for (int node = 1; node <= addresses.size(); node++) {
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
        for (var topic : metadata(addresses.get(node - 1)).data().topics()) {
            topic.partitions()
                    .forEach(each -> partitions.put(new TopicPartition(topic.name(), each.partitionIndex()), each));
        }
        return partitions;
    }

    private static MetadataResponse metadata(String address) throws IOException {
        var header = new RequestHeader(ApiKeys.METADATA, METADATA_VERSION, "operator", 1);
        var body = MetadataRequest.Builder.allTopics().build(METADATA_VERSION).serializeWithHeader(header);
        var request = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        request.putInt(body.remaining()).put(body);
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(Utils.getHost(address), Utils.getPort(address)), ANSWER_MILLIS_MAX);
            socket.setSoTimeout(ANSWER_MILLIS_MAX);
            socket.getOutputStream().write(request.array());
            var input = new DataInputStream(socket.getInputStream());
            var response = new byte[input.readInt()];
            input.readFully(response);
            return (MetadataResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
