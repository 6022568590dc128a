package io.weirlog.kafka.share;

import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueSummary;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
/// Describes and changes the configs of groups, at any broker. All methods block, and throw Kafka's errors.

public final class GroupConfigs {
    private final ShareGroups groups;
    private final ShareQueues queues;

    public GroupConfigs(ShareGroups groups) {
        this.groups = groups;
        this.queues = groups.queues();
    }

    public static Stream<String> keys() {
        return Stream.of(GroupConfigKey.values()).map(GroupConfigKey::key);
    }

    /// Returns the groups that have a config.
    public Stream<String> groups() {
        return queues.all(true, true).stream()
                .map(QueueSummary::getQueue)
                .filter(group -> GroupConfigKey.anyIsSet(queues.current(group).settings()));
    }

    /// A group that does not exist has the defaults.
    public List<DescribeConfigsResourceResult> describe(String group) {
        var settings = view(group).settings();
        return Stream.of(GroupConfigKey.values())
                .filter(key -> key.isListed(settings))
                .map(key -> key.describe(settings))
                .toList();
    }

    private QueueView view(String group) {
        if (group.isEmpty()) {
            throw Errors.INVALID_REQUEST.exception("the group id must not be empty");
        }
        return queues.current(group);
    }

    public void alter(String group, Collection<AlterableConfig> changes, boolean validateOnly, RequestContext context) {
        var patch = applied(changes, QueueSettings.getDefaultInstance());
        var view = view(group);
        var after = applied(changes, view.settings());
        validate(view, after, context);
        groups.consumers().validate(patch, after);
        if (validateOnly) {
            return;
        }
        var isNeeded = view.isGroup() || GroupConfigKey.anyIsSet(after);
        if (view.kind() == QueueView.Kind.MISSING
                && (!isNeeded || queues.create(group, List.of(), after, QueueView.MARK_CONFIGS, context))) {
            return;
        }
        if (isNeeded) {
            queues.alter(
                    AlterQueueRequest.newBuilder()
                            .setQueue(group)
                            .setSettings(patch)
                            .build(),
                    context);
        } else {
            queues.delete(group, context);
        }
    }

    private static void validate(QueueView before, QueueSettings after, RequestContext context) {
        if (GroupConfigKey.HEARTBEAT_INTERVAL.number(after) >= GroupConfigKey.SESSION_TIMEOUT.number(after)) {
            throw Errors.INVALID_CONFIG.exception(GroupConfigKey.HEARTBEAT_INTERVAL.key() + " must be less than "
                    + GroupConfigKey.SESSION_TIMEOUT.key() + ", not "
                    + GroupConfigKey.HEARTBEAT_INTERVAL.number(after));
        }
        var deadTopic = after.getDeadTopic();
        if (!deadTopic.isEmpty() && !deadTopic.equals(before.settings().getDeadTopic())) {
            // The broker copies records from the group's topics to this one on the client's behalf.
            context.authorizer().require(Operation.WRITE, ResourceType.TOPIC, deadTopic);
            before.topics().forEach(topic -> context.authorizer().require(Operation.READ, ResourceType.TOPIC, topic));
        }
    }

    private static QueueSettings applied(Collection<AlterableConfig> changes, QueueSettings before) {
        if (changes.stream().map(AlterableConfig::name).distinct().count() < changes.size()) {
            throw Errors.INVALID_REQUEST.exception("the request changes a config more than once");
        }
        var settings = before.toBuilder();
        for (var change : changes) {
            var name = change.name();
            var key = GroupConfigKey.find(name);
            switch (OpType.forId(change.configOperation())) {
                case SET ->
                    key.orElseThrow(() -> Errors.INVALID_CONFIG.exception(
                                    name + ": not a config of consumer groups or share groups"))
                            .set(settings, change.value());
                case DELETE -> key.ifPresent(known -> known.reset(settings));
                case APPEND, SUBTRACT ->
                    throw Errors.INVALID_CONFIG.exception(name + ": not a list, so it can only be set");
                case null ->
                    throw Errors.INVALID_REQUEST.exception(
                            name + ": the operation is unknown: " + change.configOperation());
            }
        }
        return settings.build();
    }
}
