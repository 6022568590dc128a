package io.weirlog.kafka.records;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.network.RequestQuota;
import io.weirlog.log.LogSlice;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.PreferredReplicas;
import io.weirlog.server.request.ReadTurns;
import io.weirlog.server.request.Throttle;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/// Reads partitions, and waits for records if there are too few. Each read checks the rights ([PendingFetch]), because
/// a request in a session does not name all its topics.
public final class FetchHandler extends BrokerHandler<FetchRequestData, FetchResponseData> {
    /// The longest wait for the read quota. Some clients time out a fetch ten seconds after its maximum wait.
    private static final long TURN_SECONDS_MAX = 5;

    /// From this version on, requests name topics by id, so a deleted topic cannot be mistaken for its successor.
    private static final int TOPIC_IDS_SINCE = 13;

    private final PartitionFetcher.Sources sources;
    private final PendingFetch.Dependencies dependencies;
    private final Throttle throttle;
    private final FetchSessions sessions;
    private final NamedPositions positions;
    private final int bytesMax;

    public FetchHandler(ServedBroker broker, FetchSessions sessions, NamedPositions positions) {
        super(broker, ApiKeys.FETCH, 4, 18, (data, _) -> FetchResponse.of(data));
        declares(Operation.READ, ResourceType.TOPIC);
        var entries = broker.entries();
        var oneDisk = entries.partitions().hasOneDisk()
                && entries.partitions().archiveCache().isEmpty();
        this.sources =
                new PartitionFetcher.Sources(partitions, cluster, entries.reads(), new PreferredReplicas(topics));
        this.dependencies = new PendingFetch.Dependencies(
                entries.partitions(),
                broker.dependencies().executor(),
                broker.dependencies().timers(),
                oneDisk);
        this.sessions = sessions;
        this.positions = positions;
        this.throttle = broker.throttle();
        this.bytesMax = broker.config().limits().maxFetchBytes();
    }

    /// [PendingFetch] leaves the network thread before a read that could wait for a disk.
    @Override
    public Pipelining pipelining() {
        return Pipelining.SERIAL_INLINE;
    }

    /// Allocates nothing, since this API is frequent.
    @Override
    public Errors firstError(ApiMessage response, short version) {
        var answer = asResponse(response);
        for (var topic : answer.responses()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() != Errors.NONE.code()) {
                    return Errors.forCode(partition.errorCode());
                }
            }
        }
        return Errors.forCode(answer.errorCode());
    }

    @Override
    protected CompletableFuture<Reply> handle(FetchRequestData request, RequestContext context) {
        if (!FetchRequest.isConsumer(FetchRequest.replicaId(request))) {
            throw Errors.INVALID_REQUEST.exception("replicas of this cluster do not follow over this port");
        }
        int waitMillisMin = context.connection().pacing().waitMillisMin();
        if (waitMillisMin > 0 && (request.minBytes() <= 0 || request.maxWaitMs() < waitMillisMin)) {
            request.setMinBytes(1).setMaxWaitMs(waitMillisMin);
        }
        return switch (sessions.begin(context.client().principalName(), request, context.version())) {
            case FetchSessions.Begun.Refused(var error) ->
                Reply.now(new FetchResponseData().setErrorCode(error.code()));
            // The first stage catches a read that throws, which would otherwise leave the session running.
            case FetchSessions.Begun.With(var scope, var end) ->
                CompletableFuture.completedFuture(scope)
                        .thenCompose(_ -> fetch(request, scope, context, new ReadTurns(throttle, context.client())))
                        .thenApply(reply -> finish(reply, scope, context.connection()))
                        .whenComplete((_, _) -> end.run());
        };
    }

    private CompletableFuture<Reply> fetch(
            FetchRequestData request, FetchScope scope, RequestContext context, ReadTurns turns) {
        var named = context.version() < TOPIC_IDS_SINCE
                ? Optional.of(positions.of(context.connection().closed()))
                : Optional.<NamedPositions.OfConnection>empty();
        var fetcher = new PartitionFetcher(sources, request, context.version(), named);
        var pending = new PendingFetch(
                dependencies, request, scope, context, fetcher, (int) Math.min(bytesMax, turns.bytesMax()));
        var fetched = pending.begin();
        return turns.isLimited()
                ? fetched.thenCompose(reply -> atTurn(reply, request, scope, context, turns))
                : fetched;
    }

    /// Returns the response if the read quota allows it now. Otherwise waits for the quota and repeats the read. If the
    /// wait is too long, the client gets no records and fetches again, as with Kafka's brokers.
    private CompletableFuture<Reply> atTurn(
            Reply reply, FetchRequestData request, FetchScope scope, RequestContext context, ReadTurns turns) {
        if (!(reply instanceof Reply.Body(FetchResponseData answer, var slices))) {
            return CompletableFuture.completedFuture(reply);
        }
        var turn = turns.take(RequestQuota.recordBytes(answer));
        if (turn.isGranted()) {
            return CompletableFuture.completedFuture(reply);
        }
        slices.forEach(LogSlice::close);
        answer.responses().forEach(topic -> topic.partitions().forEach(one -> one.setRecords(MemoryRecords.EMPTY)));
        var _ = context.hurry().thenRun(turn::withdraw);
        return turn.granted()
                .orTimeout(TURN_SECONDS_MAX, TimeUnit.SECONDS)
                .handle((_, late) -> late == null)
                .thenCompose(granted -> granted
                        ? fetch(request.duplicate().setMaxWaitMs(0), scope, context, turns)
                        : Reply.now(answer));
    }

    /// A fetch may wait for a minute, and its login may end meanwhile. An answer without records is still sent, so that
    /// the client can log in again over the same connection.
    private Reply finish(Reply reply, FetchScope scope, RequestContext.Connection connection) {
        if (reply instanceof Reply.Body(FetchResponseData answer, var slices)) {
            if (RequestQuota.recordBytes(answer) > 0) {
                var lapse = connection.login().lapse();
                if (lapse.isPresent()) {
                    slices.forEach(LogSlice::close);
                    return new Reply.Disconnect(lapse.get());
                }
                if (delivers(answer)) {
                    connection.pacing().delivered();
                }
            }
            positions.known(connection.closed()).ifPresent(NamedPositions.OfConnection::responded);
            scope.sending(answer);
        }
        return reply;
    }

    private static boolean delivers(FetchResponseData answer) {
        for (var topic : answer.responses()) {
            for (var partition : topic.partitions()) {
                if (FetchedPartition.delivers(partition)) {
                    return true;
                }
            }
        }
        return false;
    }
}
