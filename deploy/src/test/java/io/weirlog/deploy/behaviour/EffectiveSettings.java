package io.weirlog.deploy.behaviour;

import com.google.protobuf.MessageOrBuilder;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import java.util.concurrent.TimeUnit;

/// Notes the settings that the broker has given to a program's topic or queue `PROGRAM-new`, or to its group
/// `PROGRAM-group`. It uses the contract, because the libraries show only some of them.
public final class EffectiveSettings implements AutoCloseable {
    private final ManagedChannel channel;
    private final Results results;

    public EffectiveSettings(String address, Results results) {
        this.channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .build();
        this.results = results;
    }

    /// Leaves out the inherited configs, which are the same for all programs.
    public void topic(String program) {
        var topic = AdminServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .describeTopic(DescribeTopicRequest.newBuilder()
                        .setName(program + "-new")
                        .build())
                .getTopic();
        results.put(program + ": new topic: partitions", topic.getPartitionsCount());
        results.put(
                program + ": new topic: own configs",
                topic.getConfigsList().stream()
                        .filter(config -> config.getOverridden())
                        .map(config -> config.getKey() + "=" + config.getValue())
                        .toList());
    }

    /// The group must have a member.
    public void group(String program) {
        var group = GroupsServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .describeGroup(DescribeGroupRequest.newBuilder()
                        .setGroupId(program + "-group")
                        .build());
        results.put(program + ": new group: assignor", group.getAssignor());
        fields(program + ": new member: ", group.getMembers(0).getSubscription());
    }

    public void queue(String program) {
        var queue = QueueServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .describeQueue(DescribeQueueRequest.newBuilder()
                        .setQueue(program + "-new")
                        .build());
        fields(program + ": new queue: ", queue.getSettings());
    }

    private void fields(String prefix, MessageOrBuilder message) {
        for (var field : message.getDescriptorForType().getFields()) {
            results.put(prefix + field.getName(), message.getField(field));
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
