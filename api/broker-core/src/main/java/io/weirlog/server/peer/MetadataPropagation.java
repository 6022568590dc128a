package io.weirlog.server.peer;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.AwaitTopicRequest;
import io.weirlog.metadata.MetadataFeed;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/// Waits until the other brokers in service have applied a metadata change, because each checks logins against its own
/// copy. The author of the change waits, so a failed login never has to ask the controllers.
public final class MetadataPropagation {
    /// A broker that has died delays each change by this much, until it is fenced.
    private static final Duration WAIT_MAX = Duration.ofSeconds(2);
    /// The id of no topic. It makes brokers of all versions wait only for the metadata index.
    private static final ByteString NO_TOPIC = ByteString.copyFrom(new byte[TopicId.BYTES]);

    private final NodeIdentity identity;
    private final MetadataFeed feed;
    private final BrokerFanOut fanOut;

    /// @param executor runs blocking calls
    public MetadataPropagation(
            NodeIdentity identity, MetadataFeed feed, NodeConnections connections, ExecutorService executor) {
        this.identity = identity;
        this.feed = feed;
        this.fanOut = new BrokerFanOut(identity, connections, executor, WAIT_MAX);
    }

    /// Completes when all unfenced brokers have applied the metadata up to that index, or after two seconds.
    ///
    /// @param metadataIndex an index that this broker has reached
    public CompletableFuture<?> reached(long metadataIndex) {
        return fanOut.ask(
                feed.image(),
                _ -> true,
                () -> true,
                (service, broker) -> service.awaitTopic(AwaitTopicRequest.newBuilder()
                                .setCaller(identity.callerTo(broker))
                                .setTopicId(NO_TOPIC)
                                .setMetadataIndex(metadataIndex)
                                .setWaitMillisMax((int) WAIT_MAX.toMillis())
                                .build())
                        .getOpen());
    }
}
