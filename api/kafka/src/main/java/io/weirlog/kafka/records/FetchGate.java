package io.weirlog.kafka.records;

import static io.weirlog.metadata.access.Operation.READ;

import io.weirlog.kafka.api.Gate;
import io.weirlog.kafka.api.ItemGate;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.log.LogSlice;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// The gate for reading. A fetch may wait for a minute, and a right be withdrawn meanwhile: what is written after that
/// is not for its client.
public final class FetchGate implements Gate<FetchRequestData> {
    private static final long UNKNOWN_OFFSET = -1;

    private final TopicNaming topics;
    private final Gate<FetchRequestData> each;

    public FetchGate(TopicNaming topics) {
        this.topics = topics;
        this.each = new ItemGate<>(
                FetchRequestData::duplicate,
                FetchRequestData::topics,
                this::refusal,
                FetchResponseData.class,
                FetchGate::refused,
                (answer, refused) -> answer.setResponses(ItemGate.joined(answer.responses(), refused)));
    }

    private Errors refusal(FetchTopic topic, RequestAuthorizer asker) {
        return topics.refusal(asker, READ, topic.topicId(), topic.topic());
    }

    private static FetchableTopicResponse refused(FetchTopic topic, short error) {
        return new FetchableTopicResponse()
                .setTopicId(topic.topicId())
                .setTopic(topic.topic())
                .setPartitions(topic.partitions().stream()
                        .map(partition -> new PartitionData()
                                .setPartitionIndex(partition.partition())
                                .setHighWatermark(UNKNOWN_OFFSET)
                                .setRecords(MemoryRecords.EMPTY)
                                .setErrorCode(error))
                        .toList());
    }

    @Override
    public CompletableFuture<Reply> pass(
            FetchRequestData request,
            RequestAuthorizer asker,
            Function<FetchRequestData, CompletableFuture<Reply>> serve) {
        return each.pass(request, asker, some -> {
            var served = serve.apply(some);
            return served.isDone() ? served : served.thenCompose(reply -> afterWaiting(reply, some, asker, serve));
        });
    }

    /// Reads again, without waiting, if the answer has something that its client may not read any more.
    private CompletableFuture<Reply> afterWaiting(
            Reply reply,
            FetchRequestData request,
            RequestAuthorizer asker,
            Function<FetchRequestData, CompletableFuture<Reply>> serve) {
        if (request.topics().stream().allMatch(topic -> refusal(topic, asker) == Errors.NONE)) {
            return CompletableFuture.completedFuture(reply);
        }
        if (reply instanceof Reply.Body(var _, var slices)) {
            slices.forEach(LogSlice::close);
        }
        return pass(request.duplicate().setMaxWaitMs(0), asker, serve);
    }
}
