package io.weirlog.kafka.group;

import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.ResourceType.GROUP;
import static io.weirlog.metadata.access.ResourceType.TOPIC;

import io.weirlog.kafka.api.Gate;
import io.weirlog.kafka.api.ItemGate;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.kafka.auth.RequestAuthorizer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/// The gate for committed offsets. What a client may not see is taken out of the answer: the request may ask for the
/// offsets of all topics.
public final class OffsetFetchGate implements Gate<OffsetFetchRequestData> {
    /// From this version on a request names several groups.
    private static final int BATCHES_SINCE = 8;

    private final TopicNaming topics;

    public OffsetFetchGate(TopicNaming topics) {
        this.topics = topics;
    }

    @Override
    public CompletableFuture<Reply> pass(
            OffsetFetchRequestData request,
            RequestAuthorizer asker,
            Function<OffsetFetchRequestData, CompletableFuture<Reply>> serve) {
        if (asker.version() < BATCHES_SINCE) {
            asker.demand(DESCRIBE, GROUP, request.groupId());
            return serve.apply(request)
                    .thenApply(reply -> reply.changed(
                            OffsetFetchResponseData.class, answer -> cut(answer, request.topics() == null, asker)));
        }
        var each = new ItemGate<
                OffsetFetchRequestData, OffsetFetchRequestGroup, OffsetFetchResponseData, OffsetFetchResponseGroup>(
                OffsetFetchRequestData::duplicate,
                OffsetFetchRequestData::groups,
                (group, who) -> who.refusal(DESCRIBE, GROUP, group.groupId()),
                OffsetFetchResponseData.class,
                (group, error) -> OffsetFetchResponse.groupError(group, Errors.forCode(error), asker.version()),
                (answer, refused) -> answer.setGroups(ItemGate.joined(answer.groups(), refused)));
        var wantAll = request.groups().stream()
                .filter(group -> group.topics() == null)
                .map(OffsetFetchRequestGroup::groupId)
                .collect(Collectors.toSet());
        return each.pass(request, asker, serve)
                .thenApply(
                        reply -> reply.changed(OffsetFetchResponseData.class, answer -> cut(answer, wantAll, asker)));
    }

    private static void cut(OffsetFetchResponseData answer, boolean wantsAll, RequestAuthorizer asker) {
        if (wantsAll) {
            answer.setTopics(answer.topics().stream()
                    .filter(topic -> asker.sees(TOPIC, topic.name()))
                    .toList());
            return;
        }
        answer.topics().stream()
                .filter(topic -> !asker.may(DESCRIBE, TOPIC, topic.name()))
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> partition
                        .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                        .setCommittedLeaderEpoch(-1)
                        .setMetadata(OffsetFetchResponse.NO_METADATA)
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
    }

    private void cut(OffsetFetchResponseData answer, Set<String> wantAll, RequestAuthorizer asker) {
        for (var group : answer.groups()) {
            if (wantAll.contains(group.groupId())) {
                group.setTopics(group.topics().stream()
                        .filter(topic -> topics.name(topic.topicId(), topic.name())
                                .filter(name -> asker.sees(TOPIC, name))
                                .isPresent())
                        .toList());
            } else {
                group.topics().forEach(topic -> hide(topic, asker));
            }
        }
    }

    private void hide(OffsetFetchResponseTopics topic, RequestAuthorizer asker) {
        var refusal = topics.refusal(asker, DESCRIBE, topic.topicId(), topic.name());
        if (refusal != Errors.NONE) {
            topic.partitions()
                    .forEach(partition -> partition
                            .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                            .setCommittedLeaderEpoch(-1)
                            .setMetadata(OffsetFetchResponse.NO_METADATA)
                            .setErrorCode(refusal.code()));
        }
    }
}
