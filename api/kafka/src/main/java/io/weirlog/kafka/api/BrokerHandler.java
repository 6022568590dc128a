package io.weirlog.kafka.api;

import com.google.protobuf.ByteString;
import io.weirlog.memory.WorkMemory;
import io.weirlog.server.SiteCheck;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.TopicLookup;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/// A handler that uses the broker and its metadata.
public abstract class BrokerHandler<Q extends ApiMessage, R extends ApiMessage> extends ApiHandler<Q, R> {
    private static final Map<ApiKeys, SiteCheck.Use> SITE_USES = Map.of(
            ApiKeys.SHARE_GROUP_HEARTBEAT, SiteCheck.Use.SHARING,
            ApiKeys.SHARE_FETCH, SiteCheck.Use.SHARING,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS, SiteCheck.Use.NEW_WORK,
            ApiKeys.JOIN_GROUP, SiteCheck.Use.PROGRESS,
            ApiKeys.HEARTBEAT, SiteCheck.Use.PROGRESS,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT, SiteCheck.Use.PROGRESS,
            ApiKeys.OFFSET_COMMIT, SiteCheck.Use.PROGRESS,
            ApiKeys.TXN_OFFSET_COMMIT, SiteCheck.Use.PROGRESS);

    protected final ServedBroker broker;
    protected final TopicLookup topics;
    protected final PartitionLookup partitions;
    protected final ClusterView cluster;

    protected BrokerHandler(
            ServedBroker broker,
            ApiKeys key,
            int minVersion,
            int maxVersion,
            BiFunction<R, Short, AbstractResponse> wrapper) {
        super(key, minVersion, maxVersion, wrapper);
        this.broker = broker;
        this.topics = broker.topics();
        this.partitions = new PartitionLookup(topics, broker.entries().partitions());
        this.cluster = new ClusterView(topics, broker.listener());
    }

    /// Kafka's clients retry after this error, so they go on once their address leads to the primary.
    @Override
    protected final void checkSite(RequestContext context) {
        Rehearsals.check(topics.image(), key(), context.client().clientId());
        Optional.ofNullable(SITE_USES.get(key()))
                .flatMap(use -> SiteCheck.refusal(topics.image(), use))
                .ifPresent(refusal -> {
                    throw Errors.COORDINATOR_NOT_AVAILABLE.exception(refusal.getMessage());
                });
    }

    /// Waits for the heap of an answer. See [#reserveFor].
    protected final Optional<WorkMemory.Lease> awaitHeap(long bytes) {
        return broker.entries().partitions().account().work().take(bytes, WorkMemory.WAIT_MAX);
    }

    /// Names a topic for `TopicLookup.onceKnown`.
    protected static TopicLookup.Named topicRef(String topic) {
        return new TopicLookup.Named(topic, ByteString.EMPTY, OptionalInt.empty());
    }

    protected static TopicLookup.Named partitionRef(String topic, int partition) {
        return new TopicLookup.Named(topic, ByteString.EMPTY, OptionalInt.of(partition));
    }
}
