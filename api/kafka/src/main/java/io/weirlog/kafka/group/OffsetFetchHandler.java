package io.weirlog.kafka.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.CommittedOffset;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/// Reads committed offsets. Topics are authorized in the response, because a request may ask for all of them.
public final class OffsetFetchHandler extends GroupHandler<OffsetFetchRequestData, OffsetFetchResponseData> {
    /// From this version on a request names several groups.
    private static final int BATCHES_SINCE = 8;

    public OffsetFetchHandler(ServedBroker broker) {
        super(broker, ApiKeys.OFFSET_FETCH, 1, 10, OffsetFetchResponse::new);
        declares(Operation.DESCRIBE, ResourceType.GROUP);
        declares(Operation.DESCRIBE, ResourceType.TOPIC);
    }

    @Override
    protected CompletableFuture<Reply> authorize(OffsetFetchRequestData request, RequestContext context) {
        if (context.version() < BATCHES_SINCE) {
            context.authorizer().require(Operation.DESCRIBE, ResourceType.GROUP, request.groupId());
            return handle(request, context);
        }
        return filterItems(
                request,
                context,
                OffsetFetchRequestData::groups,
                group -> context.authorizer().errorFor(Operation.DESCRIBE, ResourceType.GROUP, group.groupId()),
                OffsetFetchResponseData::groups,
                (group, error) -> OffsetFetchResponse.groupError(group, Errors.forCode(error), context.version()),
                allowed -> handle(allowed, context));
    }

    /// A topic that was asked for by name gets an error; others are left out. Only old versions have topics outside of
    /// groups.
    @Override
    public void filterResponse(
            OffsetFetchResponseData response, OffsetFetchRequestData request, RequestAuthorizer authorizer) {
        if (request.topics() == null) {
            response.setTopics(response.topics().stream()
                    .filter(topic -> authorizer.sees(ResourceType.TOPIC, topic.name()))
                    .toList());
        } else {
            response.topics().stream()
                    .filter(topic -> !authorizer.may(Operation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(partition -> partition
                            .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                            .setCommittedLeaderEpoch(-1)
                            .setMetadata(OffsetFetchResponse.NO_METADATA)
                            .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
        }
        var wantAll = request.groups().stream()
                .filter(group -> group.topics() == null)
                .map(OffsetFetchRequestGroup::groupId)
                .collect(Collectors.toSet());
        for (var group : response.groups()) {
            if (wantAll.contains(group.groupId())) {
                group.setTopics(group.topics().stream()
                        .filter(topic -> partitions
                                .name(topic.topicId(), topic.name())
                                .filter(name -> authorizer.sees(ResourceType.TOPIC, name))
                                .isPresent())
                        .toList());
            } else {
                group.topics().forEach(topic -> hide(topic, authorizer));
            }
        }
    }

    private void hide(OffsetFetchResponseTopics topic, RequestAuthorizer authorizer) {
        var refusal = partitions.errorFor(authorizer, Operation.DESCRIBE, topic.topicId(), topic.name());
        if (refusal != Errors.NONE) {
            topic.partitions()
                    .forEach(partition -> partition
                            .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                            .setCommittedLeaderEpoch(-1)
                            .setMetadata(OffsetFetchResponse.NO_METADATA)
                            .setErrorCode(refusal.code()));
        }
    }

    @Override
    protected CompletableFuture<Reply> handle(OffsetFetchRequestData request, RequestContext context) {
        var version = context.version();
        var wanted = version < BATCHES_SINCE ? List.of(only(request)) : request.groups();
        if (!namesUnknownPartition(wanted)) {
            return fetchKnown(wanted, request.requireStable(), version);
        }
        return topics.surelyNewest()
                .handle((_, failure) -> failure == null)
                .thenCompose(confirmed -> confirmed
                        ? fetchKnown(wanted, request.requireStable(), version)
                        : unconfirmed(wanted, version));
    }

    /// A partition that this broker does not know yet may have an offset already, without which a consumer would skip.
    private boolean namesUnknownPartition(List<OffsetFetchRequestGroup> wanted) {
        return wanted.stream()
                .flatMap(group -> Optional.ofNullable(group.topics()).stream())
                .flatMap(List::stream)
                .anyMatch(named -> {
                    var topic = partitions.topic(named.topicId(), named.name());
                    return named.partitionIndexes().stream()
                            .anyMatch(number -> topic.partition(number).isEmpty());
                });
    }

    private static CompletableFuture<Reply> unconfirmed(List<OffsetFetchRequestGroup> wanted, short version) {
        var refused = wanted.stream()
                .map(group -> failed(group, Errors.COORDINATOR_LOAD_IN_PROGRESS, version))
                .toList();
        return Reply.now(new OffsetFetchResponse.Builder(refused).build(version).data());
    }

    private CompletableFuture<Reply> fetchKnown(List<OffsetFetchRequestGroup> wanted, boolean stable, short version) {
        var found = wanted.stream().map(group -> fetch(group, stable, version)).toList();
        return Reply.whenAll(
                found,
                all -> new OffsetFetchResponse.Builder(all).build(version).data());
    }

    /// Converts the single group of an older request to the batched form.
    private static OffsetFetchRequestGroup only(OffsetFetchRequestData request) {
        var topics = Optional.ofNullable(request.topics())
                .map(named -> named.stream()
                        .map(topic -> new OffsetFetchRequestTopics()
                                .setName(topic.name())
                                .setPartitionIndexes(topic.partitionIndexes()))
                        .toList());
        return new OffsetFetchRequestGroup().setGroupId(request.groupId()).setTopics(topics.orElse(null));
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(
            OffsetFetchRequestGroup wanted, boolean stable, short version) {
        var by = Optional.ofNullable(wanted.memberId())
                .filter(_ -> wanted.memberEpoch() >= 0)
                .map(member -> new GroupRequest.MemberRef(new MemberId(member), wanted.memberEpoch()));
        var known = known(wanted);
        // The coordinator accepts neither an empty nor a very long list of partitions. In these cases it is asked for
        // all, and the response picks from them.
        var named = known.filter(some -> !some.isEmpty() && some.size() <= GroupConfig.OFFSETS_PER_REQUEST_MAX);
        var isAboutNothing = known.isPresent() && known.get().isEmpty();
        var request =
                new GroupRequest.FetchOffsets(new GroupId(wanted.groupId()), by, named, stable && !isAboutNothing);
        return groups.ask(request)
                .thenApply(reply -> ((GroupReply.Offsets) reply).offsets())
                // Consumers name their partitions. Monitors ask for all, and wait for leaders only before a gap.
                .thenCompose(offsets -> known.isEmpty()
                        ? CompletableFuture.<Map<TopicPartition, CommittedOffset>>completedFuture(offsets)
                        : broker.entries().groups().withLogStarts(offsets, topics.image()))
                .thenCompose(offsets -> broker.entries().groups().pastIdleGaps(offsets, topics.image()))
                .handle((offsets, failure) -> failure == null
                        ? new OffsetFetchResponseGroup()
                                .setGroupId(wanted.groupId())
                                .setTopics(found(wanted, offsets))
                        : failed(
                                wanted,
                                Errors.forException(GroupErrors.of(failure, Errors.STALE_MEMBER_EPOCH)),
                                version));
    }

    /// The partitions that the group is asked for; empty for all that have an offset.
    private Optional<List<TopicPartition>> known(OffsetFetchRequestGroup wanted) {
        return Optional.ofNullable(wanted.topics())
                .map(named -> named.stream()
                        .flatMap(one -> {
                            var topic = partitions.topic(one.topicId(), one.name());
                            return one.partitionIndexes().stream().flatMap(number -> topic.partition(number).stream());
                        })
                        .distinct()
                        .toList());
    }

    /// Reports `UNSTABLE_OFFSET_COMMIT` per partition, where consumers retry it. As a group error it would be fatal.
    private static OffsetFetchResponseGroup failed(OffsetFetchRequestGroup wanted, Errors error, short version) {
        if (error != Errors.UNSTABLE_OFFSET_COMMIT) {
            return OffsetFetchResponse.groupError(wanted, error, version);
        }
        if (wanted.topics() == null) {
            return OffsetFetchResponse.groupError(wanted, Errors.COORDINATOR_LOAD_IN_PROGRESS, version);
        }
        return new OffsetFetchResponseGroup()
                .setGroupId(wanted.groupId())
                .setTopics(wanted.topics().stream()
                        .map(topic -> new OffsetFetchResponseTopics()
                                .setName(topic.name())
                                .setTopicId(topic.topicId())
                                .setPartitions(topic.partitionIndexes().stream()
                                        .map(number -> partition(number, Optional.empty())
                                                .setErrorCode(error.code()))
                                        .toList()))
                        .toList());
    }

    private List<OffsetFetchResponseTopics> found(
            OffsetFetchRequestGroup wanted, Map<TopicPartition, CommittedOffset> offsets) {
        return wanted.topics() == null
                ? all(offsets)
                : wanted.topics().stream().map(topic -> found(topic, offsets)).toList();
    }

    private OffsetFetchResponseTopics found(
            OffsetFetchRequestTopics wanted, Map<TopicPartition, CommittedOffset> offsets) {
        var topic = partitions.topic(wanted.topicId(), wanted.name());
        // An unknown topic name is no error: the response just has no offset for it.
        var error = topic.unknown() == Errors.UNKNOWN_TOPIC_ID ? Errors.UNKNOWN_TOPIC_ID : Errors.NONE;
        return new OffsetFetchResponseTopics()
                .setName(wanted.name())
                .setTopicId(wanted.topicId())
                .setPartitions(wanted.partitionIndexes().stream()
                        .map(number -> partition(number, topic.partition(number).map(offsets::get))
                                .setErrorCode(error.code()))
                        .toList());
    }

    private List<OffsetFetchResponseTopics> all(Map<TopicPartition, CommittedOffset> offsets) {
        var image = topics.image();
        var found = new TreeMap<String, OffsetFetchResponseTopics>();
        offsets.forEach((id, offset) -> image.topic(id.topicId())
                .ifPresent(topic -> found.computeIfAbsent(
                                topic.name(),
                                name -> new OffsetFetchResponseTopics()
                                        .setName(name)
                                        .setTopicId(ClusterView.uuid(topic.id())))
                        .partitions()
                        .add(partition(id.partition(), Optional.of(offset)))));
        return List.copyOf(found.values());
    }

    private static OffsetFetchResponsePartitions partition(int partition, Optional<CommittedOffset> offset) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset.map(CommittedOffset::nextOffset).orElse(OffsetFetchResponse.INVALID_OFFSET))
                .setCommittedLeaderEpoch(
                        offset.map(known -> known.leaderEpoch().orElse(-1)).orElse(-1))
                .setMetadata(offset.map(CommittedOffset::note).orElse(OffsetFetchResponse.NO_METADATA));
    }
}
