package io.weirlog.kafka.records;

import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ServedApi;
import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.kafka.network.RequestQuota;
import io.weirlog.log.LogSlice;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.request.Throttle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;

/// Answers Fetch requests. There are no sessions (KIP-227): clients name all their partitions each time, once they are
/// told of session 0.
public final class FetchHandler {
    private final PartitionFetcher.Sources sources;
    private final PendingFetch.Means means;
    private final Throttle throttle;
    private final int bytesMax;

    /// @param bytesMax the most that one fetch is answered with
    public FetchHandler(PartitionFetcher.Sources sources, PendingFetch.Means means, Throttle throttle, int bytesMax) {
        this.sources = sources;
        this.means = means;
        this.throttle = throttle;
        this.bytesMax = bytesMax;
    }

    /// With several disks, one that hangs must not stop the clients of the others, who share the network's thread.
    public ServedApi.Course course() {
        return means.oneDisk() ? ServedApi.Course.ONE_BY_ONE_IN_PLACE : ServedApi.Course.ONE_BY_ONE;
    }

    public CompletableFuture<Reply> fetch(FetchRequestData request, RequestContext context) {
        if (FetchRequest.replicaId(request) != FetchRequest.CONSUMER_REPLICA_ID) {
            throw Errors.INVALID_REQUEST.exception("replicas of this cluster do not follow over this port");
        }
        // The epoch alone says whether a fetch is a full one. Clients send any id with it.
        if (!new FetchMetadata(request.sessionId(), request.sessionEpoch()).isFull()) {
            throw Errors.FETCH_SESSION_ID_NOT_FOUND.exception();
        }
        var fetcher = new PartitionFetcher(sources, request, context.version());
        var atOnce = throttle.atOnce(context.client(), QuotaKey.BYTES_READ_PER_SECOND);
        var pending = new PendingFetch(means, request, context, fetcher, (int) Math.min(bytesMax, atOnce));
        var fetched = means.oneDisk() && reachesBack(request) ? beginElsewhere(pending) : pending.begin();
        var login = context.connection().login();
        return fetched.thenApply(reply -> afterWaiting(reply, login));
    }

    /// Whether it reads an older segment, whose index may have to be opened, or made anew from all its records.
    private boolean reachesBack(FetchRequestData request) {
        for (var topic : request.topics()) {
            var named = sources.partitions().topic(topic.topicId(), topic.topic());
            for (var wanted : topic.partitions()) {
                var id = named.partition(wanted.partition());
                if (id.isPresent() && sources.partitions().isInOlderSegment(id.get(), wanted.fetchOffset())) {
                    return true;
                }
            }
        }
        return false;
    }

    private CompletableFuture<Reply> beginElsewhere(PendingFetch pending) {
        return CompletableFuture.completedFuture(pending)
                .thenComposeAsync(PendingFetch::begin, means.executor())
                .exceptionallyCompose(failure -> failure.getCause() instanceof RejectedExecutionException
                        ? CompletableFuture.<Reply>completedFuture(new Reply.End("the node stops"))
                        : CompletableFuture.<Reply>failedFuture(failure));
    }

    /// A fetch may wait for a minute, and its login may end meanwhile. An answer without records is still sent, so that
    /// the client can log in again over the same connection.
    private static Reply afterWaiting(Reply reply, LoginSession login) {
        var lapse = login.lapse();
        if (lapse.isPresent()
                && reply instanceof Reply.Body(FetchResponseData answer, var slices)
                && RequestQuota.recordBytes(answer) > 0) {
            slices.forEach(LogSlice::close);
            return new Reply.End(lapse.get());
        }
        return reply;
    }
}
