package io.weirlog.kafka.share;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.listener.ServedBroker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
/// Settles a member's acknowledgements and leases its next records, in one call to the queue's coordinator.

public final class ShareFetchHandler extends BrokerHandler<ShareFetchRequestData, ShareFetchResponseData> {
    private static final byte BATCH_OPTIMIZED = 0;
    private static final byte RECORD_LIMIT = 1;

    /// Bounds the memory of an answer, and the records that one consumer keeps from the others.
    private static final int LEASED_BYTES_MAX = 4 << 20;

    private static final int WAIT_MILLIS_MAX = 60_000;

    /// The wait before an error response. It is short, but not zero, because clients refetch without backoff.
    private static final int ERROR_WAIT_MILLIS = 50;

    /// The wait while another broker may have records. With `record_limit`, a client polls one broker at a time.
    private static final int PASSING_WAIT_MILLIS = 5;

    private final ShareGroups groups;
    private final PendingShareFetch.Dependencies dependencies;

    public ShareFetchHandler(ServedBroker broker, ShareGroups groups) {
        super(broker, ApiKeys.SHARE_FETCH, 1, 2, (data, _) -> new ShareFetchAnswer.Response(data));
        requires(Operation.READ, ResourceType.GROUP, request -> Objects.requireNonNullElse(request.groupId(), ""));
        declares(Operation.READ, ResourceType.TOPIC);
        this.groups = groups;
        this.dependencies = new PendingShareFetch.Dependencies(
                broker,
                partitions,
                groups.sessions(),
                broker.entries().partitions().hasOneDisk());
    }

    @Override
    public Pipelining pipelining() {
        return Pipelining.SERIAL_INLINE;
    }

    @Override
    protected CompletableFuture<Reply> handle(ShareFetchRequestData request, RequestContext context) {
        validate(request);
        ShareSessions.Session session;
        try {
            session = session(request, context);
        } catch (ShareSessionLimitReachedException e) {
            // Kafka's own error response would omit the message, which names the limit.
            var refusal = new ShareFetchResponseData()
                    .setErrorCode(Errors.SHARE_SESSION_LIMIT_REACHED.code())
                    .setErrorMessage(e.getMessage());
            return PendingShareFetch.pause(context, Math.clamp(request.maxWaitMs(), 0, WAIT_MILLIS_MAX))
                    .thenApply(_ -> Reply.of(refusal));
        }
        return groups.renewal(session.group(), request.isRenewAck())
                .thenCompose(renewal -> serve(request, context, session, renewal));
    }

    private static void validate(ShareFetchRequestData request) {
        if (request.isRenewAck()
                && (request.maxBytes() | request.minBytes() | request.maxRecords() | request.maxWaitMs()) != 0) {
            throw Errors.INVALID_REQUEST.exception("a request that renews locks cannot fetch: its limits must be 0");
        }
        if (request.shareAcquireMode() != BATCH_OPTIMIZED && request.shareAcquireMode() != RECORD_LIMIT) {
            throw Errors.INVALID_REQUEST.exception("there is no acquire mode " + request.shareAcquireMode());
        }
    }

    private ShareSessions.Session session(ShareFetchRequestData request, RequestContext context) {
        var key = ShareSessions.Key.of(request.groupId(), request.memberId(), context);
        var opens = request.shareSessionEpoch() == ShareSessions.OPENS;
        var added = new ArrayList<SharePartition>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                if (opens && !partition.acknowledgementBatches().isEmpty()) {
                    throw Errors.INVALID_REQUEST.exception("the first request of a session cannot acknowledge");
                }
                added.add(new SharePartition(topic.topicId(), partition.partitionIndex()));
            }
        }
        if (opens) {
            return groups.sessions().open(key, added, context.connection().closed());
        }
        var forgotten = new ArrayList<SharePartition>();
        for (var topic : request.forgottenTopicsData()) {
            topic.partitions().forEach(number -> forgotten.add(new SharePartition(topic.topicId(), number)));
        }
        return groups.sessions().next(key, request.shareSessionEpoch(), added, forgotten);
    }

    private CompletableFuture<Reply> serve(
            ShareFetchRequestData request,
            RequestContext context,
            ShareSessions.Session session,
            Acknowledgements.Renewal renewal) {
        var access = new PartitionAccess(partitions, context);
        var acknowledgements = new Acknowledgements(session.holder(), renewal);
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                if (!partition.acknowledgementBatches().isEmpty()) {
                    acknowledgements.add(
                            new SharePartition(topic.topicId(), partition.partitionIndex()),
                            access::error,
                            partition.acknowledgementBatches().stream()
                                    .map(one -> new Acknowledgements.Batch(
                                            one.firstOffset(), one.lastOffset(), one.acknowledgeTypes()))
                                    .toList());
                }
            }
        }
        var answer = new ShareFetchAnswer(cluster);
        var closes = request.shareSessionEpoch() == ShareSessions.CLOSES;
        var readable = closes || request.isRenewAck() ? Set.<TopicPartition>of() : readable(session, access, answer);
        CompletableFuture<Void> served;
        if (closes || request.maxRecords() <= 0) {
            served = groups.acknowledge(session, acknowledgements, closes);
        } else if (readable.isEmpty() || request.maxBytes() <= 0) {
            served = groups.acknowledge(session, acknowledgements, false)
                    .thenCompose(_ ->
                            PendingShareFetch.pause(context, Math.clamp(request.maxWaitMs(), 0, ERROR_WAIT_MILLIS)));
        } else {
            served = new PendingShareFetch(dependencies, context, session, acknowledgements, answer)
                    .run(wish(request, context, session, readable));
        }
        return served.thenCompose(_ -> groups.leaseMillis(session))
                .thenApply(leaseMillis -> answer.reply(acknowledgements, leaseMillis));
    }

    /// Returns the session's partitions that the client can read here, and adds the others to the answer.
    private Set<TopicPartition> readable(
            ShareSessions.Session session, PartitionAccess access, ShareFetchAnswer answer) {
        var readable = new HashSet<TopicPartition>();
        for (var partition : session.partitions()) {
            var error = access.error(partition);
            if (error != Errors.NONE) {
                answer.add(partition, error);
            } else if (partitions.view(PartitionAccess.id(partition)) instanceof PartitionView.Leading) {
                readable.add(PartitionAccess.id(partition));
            } else {
                answer.add(partition, Errors.NOT_LEADER_OR_FOLLOWER);
            }
        }
        return readable;
    }

    private QueueRequest.Wish wish(
            ShareFetchRequestData request,
            RequestContext context,
            ShareSessions.Session session,
            Set<TopicPartition> readable) {
        var pacing = context.connection().pacing();
        int waitMillis = Math.clamp(request.maxWaitMs(), pacing.waitMillisMin(), WAIT_MILLIS_MAX);
        if (readable.size() < session.partitions().size()) {
            waitMillis = Math.min(waitMillis, ERROR_WAIT_MILLIS);
        } else if (request.shareAcquireMode() == RECORD_LIMIT && mayBeReadyElsewhere(session.group(), readable)) {
            // Ready records may stay for ever, as behind a blocked key. Such a group is paced like an idle one.
            if (groups.queues().isProgressing(session.group())) {
                pacing.active();
            }
            waitMillis = Math.max(PASSING_WAIT_MILLIS, pacing.waitMillisMin());
        }
        long bytesMax = Math.min(
                Math.min(request.maxBytes(), broker.config().limits().maxFetchBytes()),
                broker.throttle().atOnce(context.client(), QuotaKey.BYTES_READ_PER_SECOND));
        return new QueueRequest.Wish(
                request.maxRecords(),
                Math.clamp(bytesMax, 1, LEASED_BYTES_MAX),
                waitMillis,
                OptionalLong.empty(),
                Optional.of(readable),
                request.shareAcquireMode() == BATCH_OPTIMIZED);
    }

    /// Returns whether other partitions of the same topics may have ready records.
    private boolean mayBeReadyElsewhere(String group, Set<TopicPartition> readable) {
        var image = topics.image();
        var ids = readable.stream().map(TopicPartition::topicId).collect(Collectors.toSet());
        int all = ids.stream()
                .flatMap(id -> image.topic(id).stream())
                .mapToInt(topic -> topic.partitions().size())
                .sum();
        if (all <= readable.size()) {
            return false;
        }
        var view = groups.queues().recent(group);
        return switch (view.state()) {
            case RUNNING -> true;
            case SUCCESS ->
                view.resultNow().ready().stream().anyMatch(id -> ids.contains(id.topicId()) && !readable.contains(id));
            case FAILED, CANCELLED -> false;
        };
    }
}
