package io.weirlog.kafka.admin;

import com.google.protobuf.util.Durations;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.Controller;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.DescribeQuorumResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// Describes the metadata quorum as Kafka describes the one partition of its metadata log.
public final class DescribeQuorumHandler extends BrokerHandler<DescribeQuorumRequestData, DescribeQuorumResponseData> {
    private static final int UNKNOWN = -1;
    /// From this version on the answer has the addresses of the voters.
    private static final int NODES_SINCE = 2;

    public DescribeQuorumHandler(ServedBroker broker) {
        super(
                broker,
                ApiKeys.DESCRIBE_QUORUM,
                0,
                2,
                (data, _) -> new org.apache.kafka.common.requests.DescribeQuorumResponse(data));
        requires(Operation.DESCRIBE);
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeQuorumRequestData request, RequestContext context) {
        var answer = new DescribeQuorumResponseData();
        if (!namesTheMetadataLog(request)) {
            for (var topic : request.topics()) {
                var partitions = topic.partitions().stream()
                        .map(partition -> new PartitionData()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code()))
                        .toList();
                answer.topics()
                        .add(new TopicData().setTopicName(topic.topicName()).setPartitions(partitions));
            }
            return Reply.now(answer);
        }
        var quorum = AdminCalls.of(broker, context, 0)
                .askQuorum(service -> service.describeQuorum(DescribeQuorumRequest.getDefaultInstance()));
        answer.topics()
                .add(new TopicData()
                        .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        .setPartitions(List.of(partition(quorum))));
        if (context.version() >= NODES_SINCE) {
            quorum.getControllersList().stream()
                    .filter(controller -> !controller.getJoining())
                    .forEach(voter -> answer.nodes().add(node(voter)));
        }
        return Reply.now(answer);
    }

    private static boolean namesTheMetadataLog(DescribeQuorumRequestData request) {
        if (request.topics().size() != 1) {
            return false;
        }
        var topic = request.topics().getFirst();
        return topic.topicName().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
                && topic.partitions().size() == 1
                && topic.partitions().getFirst().partitionIndex() == 0;
    }

    private PartitionData partition(DescribeQuorumResponse quorum) {
        if (!quorum.hasActiveNodeId()) {
            return new PartitionData().setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
        }
        var partition = new PartitionData()
                .setLeaderId(quorum.getActiveNodeId())
                .setLeaderEpoch((int) Math.min(quorum.getTerm(), Integer.MAX_VALUE))
                .setHighWatermark(quorum.getCommitEnd());
        for (var controller : quorum.getControllersList()) {
            (controller.getJoining() ? partition.observers() : partition.currentVoters())
                    .add(state(controller, quorum));
        }
        for (var node : topics.image().brokers()) {
            var id = node.id().value();
            if (!node.fenced() && quorum.getControllersList().stream().noneMatch(one -> one.getNodeId() == id)) {
                partition.observers().add(new ReplicaState().setReplicaId(id).setLogEndOffset(UNKNOWN));
            }
        }
        return partition;
    }

    private ReplicaState state(Controller controller, DescribeQuorumResponse quorum) {
        var state = new ReplicaState().setReplicaId(controller.getNodeId()).setLogEndOffset(UNKNOWN);
        var nowMillis = broker.dependencies().clock().wallMillis();
        if (controller.getNodeId() == quorum.getActiveNodeId()) {
            state.setLogEndOffset(quorum.getLogEnd())
                    .setLastFetchTimestamp(nowMillis)
                    .setLastCaughtUpTimestamp(nowMillis);
        } else if (controller.hasProgress()) {
            var progress = controller.getProgress();
            var contactMillis = nowMillis - Durations.toMillis(progress.getSinceLastContact());
            state.setLogEndOffset(progress.getMatchEnd())
                    .setLastFetchTimestamp(contactMillis)
                    .setLastCaughtUpTimestamp(progress.getLagEntries() == 0 ? contactMillis : UNKNOWN);
        }
        return state;
    }

    private static Node node(Controller voter) {
        var node = new Node().setNodeId(voter.getNodeId());
        var host = Utils.getHost(voter.getAddress());
        var port = Utils.getPort(voter.getAddress());
        if (host != null && port != null) {
            node.listeners()
                    .add(new Listener().setName("CONTROLLER").setHost(host).setPort(port));
        }
        return node;
    }
}
