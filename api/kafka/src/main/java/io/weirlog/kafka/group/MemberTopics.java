package io.weirlog.kafka.group;

import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.ResourceType;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.apache.kafka.common.utils.Utils;

/// Removes the topics that a client may not see from the members in a DescribeGroups answer. Only the consumer protocol
/// is understood: the bytes of other protocols stay as they are.
final class MemberTopics {
    private MemberTopics() {}

    static void hide(DescribedGroup group, RequestAuthorizer authorizer) {
        if (!authorizer.isOn() || !group.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE)) {
            return;
        }
        Predicate<String> visible = topic -> authorizer.sees(ResourceType.TOPIC, topic);
        for (var member : group.members()) {
            member.setMemberMetadata(subscription(member.memberMetadata(), visible))
                    .setMemberAssignment(assignment(member.memberAssignment(), visible));
        }
    }

    /// A shortened subscription also loses the assignor's own data, which may name topics.
    private static byte[] subscription(byte[] bytes, Predicate<String> visible) {
        try {
            var whole = ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(bytes));
            var owned = whole.ownedPartitions().stream().map(TopicPartition::topic);
            if (Stream.concat(whole.topics().stream(), owned).allMatch(visible)) {
                return bytes;
            }
            var rest = whole.topics().stream().filter(visible).toList();
            return Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(rest)));
        } catch (SchemaException _) {
            return bytes; // The member has no subscription yet, or it has an unknown format.
        }
    }

    private static byte[] assignment(byte[] bytes, Predicate<String> visible) {
        try {
            var whole = ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(bytes))
                    .partitions();
            var rest = whole.stream()
                    .filter(partition -> visible.test(partition.topic()))
                    .toList();
            return rest.size() == whole.size()
                    ? bytes
                    : Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(rest)));
        } catch (SchemaException _) {
            return bytes; // The member has no assignment yet, or it has an unknown format.
        }
    }
}
