package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.kafka.admin.ClusterGates;
import io.weirlog.kafka.api.ApiRight.Need;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.kafka.records.FetchGate;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ClientIdentity;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What a client may not see stays unseen where the form of a request, or its time, could let it through.
class UnseenTopicsTest {
    private final LocalFeed feed = new LocalFeed();
    private final TopicNaming topics =
            new TopicNaming(new TopicLookup(feed, new BrokerId(1), CompletableFuture::new, Runnable::run));
    private final SomeRights rights = new SomeRights();

    @AfterEach
    void close() {
        feed.close();
    }

    private RequestAuthorizer asker(int version) {
        var client = ClientIdentity.at("kafka", Optional.empty()).provedToBe("ann");
        return new RequestAuthorizer(rights, client, (short) version);
    }

    /// A request without topics is one about all of them in version 0.
    @Test
    void theOldestLookupOfAForeignTopic() {
        var request = new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("foreign")));
        var answer = new MetadataResponseData();
        for (var topic : List.of("foreign", "another")) {
            answer.topics()
                    .add(new MetadataResponseTopic()
                            .setName(topic)
                            .setPartitions(List.of(new MetadataResponsePartition())));
        }
        new ClusterGates(topics, false)
                .metadata(request, asker(0), rest -> {
                    assertEquals(List.of(), rest.topics());
                    return Reply.now(answer);
                })
                .join();
        var refused =
                new MetadataResponseTopic().setName("foreign").setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        assertEquals(List.of(refused), List.copyOf(answer.topics()));
    }

    private static FetchResponseData fetched(PartitionData partition) {
        return new FetchResponseData()
                .setResponses(
                        List.of(new FetchableTopicResponse().setTopic("orders").setPartitions(List.of(partition))));
    }

    @Test
    void aRecordThatIsWrittenAfterTheRightToReadWasWithdrawn() {
        rights.give(Set.of(new Need(Operation.READ, ResourceType.TOPIC)));
        var waiting = new CompletableFuture<Reply>();
        var reply = new FetchGate(topics)
                .pass(
                        Samples.fetch("orders", 0),
                        asker(12),
                        (FetchRequestData request) ->
                                request.topics().isEmpty() ? Reply.now(new FetchResponseData()) : waiting);
        rights.give(Set.of());
        waiting.complete(Reply.of(fetched(new PartitionData().setRecords(Samples.records("too late")))));
        var answer = (FetchResponseData) ((Reply.Body) reply.join()).message();
        var partition = answer.responses().getFirst().partitions().getFirst();
        assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED.code(), partition.errorCode());
        assertEquals(0, partition.records().sizeInBytes());
    }
}
