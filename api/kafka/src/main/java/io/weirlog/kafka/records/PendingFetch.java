package io.weirlog.kafka.records;

import io.weirlog.common.Futures;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.ColdReadException;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.partition.DelayedFetch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;

/// One Fetch. It reads all its partitions, and where that is less than the reader wants, waits until there is more and
/// reads them again.
public final class PendingFetch extends DelayedFetch<FetchedPartition> {
    /// Reading more partitions inline would keep the network thread from its other connections.
    private static final int IN_PLACE_PARTITIONS_MAX = 100;

    private final Dependencies dependencies;
    private final FetchRequestData request;
    private final RequestContext context;
    private final PartitionFetcher fetcher;
    private final long bytesMax;
    private final CompletableFuture<Reply> reply = new CompletableFuture<>();

    /// @param partitions wake the fetch when there is more to read
    /// @param executor for reads, which may wait for a disk
    /// @param oneDisk whether all partitions lie in one data directory, and no read uses the archive's cache
    public record Dependencies(
            ReplicaManager partitions, Executor executor, ScheduledExecutorService timers, boolean oneDisk) {}

    /// @param bytesMax the broker's limit on the record bytes of a response
    PendingFetch(
            Dependencies dependencies,
            FetchRequestData request,
            RequestContext context,
            PartitionFetcher fetcher,
            int bytesMax) {
        super(dependencies.timers(), dependencies.executor(), request.minBytes() > 0 ? request.maxWaitMs() : 0);
        this.dependencies = dependencies;
        this.request = request;
        this.context = context;
        this.fetcher = fetcher;
        this.bytesMax = Math.min(request.maxBytes(), bytesMax);
    }

    CompletableFuture<Reply> begin() {
        var _ = context.hurry().thenRun(this::expire);
        attempt();
        return reply;
    }

    /// Only a virtual thread may wait for the disk. Others hand the fetch over at the first byte that is not cached.
    @Override
    protected CompletableFuture<List<FetchedPartition>> read() {
        if (Thread.currentThread().isVirtual()) {
            return readAll();
        }
        try {
            return CachedReads.only(this::readAll);
        } catch (ColdReadException e) {
            return readElsewhere();
        }
    }

    private CompletableFuture<List<FetchedPartition>> readElsewhere() {
        return CompletableFuture.completedFuture(this).thenComposeAsync(PendingFetch::readAll, dependencies.executor());
    }

    private CompletableFuture<List<FetchedPartition>> readAll() {
        List<CompletableFuture<FetchedPartition>> reading = new ArrayList<>();
        try {
            readInto(reading);
        } catch (RuntimeException | Error e) {
            close(reading);
            throw e;
        }
        return Futures.all(reading).whenComplete((_, failure) -> {
            if (failure != null) {
                close(reading);
            }
        });
    }

    private void readInto(List<CompletableFuture<FetchedPartition>> reading) {
        var bytesFound = 0L;
        for (var topic : request.topics()) {
            var named = fetcher.topic(topic);
            for (var wanted : topic.partitions()) {
                var fetched = fetcher.fetch(named, wanted, new PartitionFetcher.Room(bytesMax, bytesFound));
                if (fetched.isDone() && !fetched.isCompletedExceptionally()) {
                    bytesFound += fetched.join().sizeBytes();
                }
                reading.add(fetched);
            }
        }
    }

    private static void close(List<CompletableFuture<FetchedPartition>> reading) {
        for (var one : reading) {
            var _ = one.thenAccept(FetchedPartition::close);
        }
    }

    @Override
    protected void fail(Throwable failure) {
        if (failure.getCause() instanceof RejectedExecutionException) {
            reply.complete(new Reply.Disconnect("the node stops"));
        } else {
            reply.completeExceptionally(failure);
        }
    }

    @Override
    protected boolean isEnough(List<FetchedPartition> found) {
        return found.isEmpty()
                || found.stream().mapToLong(FetchedPartition::sizeBytes).sum() >= Math.min(request.minBytes(), bytesMax)
                || found.stream().anyMatch(one -> one.more().isEmpty());
    }

    @Override
    protected ReplicaManager.Watch watch(FetchedPartition found, Runnable wake) {
        return found.more().orElseThrow().watch(dependencies.partitions(), wake);
    }

    /// Chooses the thread that reads. Fresh records are in the page cache, so the network thread can read them. It does
    /// not with several disks, because a hung disk must not block the clients of the others.
    @Override
    protected Executor reader(List<FetchedPartition> found) {
        return dependencies.oneDisk() && found.size() <= IN_PLACE_PARTITIONS_MAX
                ? context.connection().thread()
                : dependencies.executor();
    }

    @Override
    protected void answer(List<FetchedPartition> found) {
        var answer = new FetchResponseData();
        var next = found.iterator();
        for (var topic : request.topics()) {
            var entry = new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            topic.partitions().forEach(_ -> entry.partitions().add(next.next().answer()));
            answer.responses().add(entry);
        }
        fetcher.addEndpoints(answer);
        reply.complete(new Reply.Body(
                answer,
                found.stream()
                        .map(FetchedPartition::slice)
                        .flatMap(Optional::stream)
                        .toList()));
    }
}
