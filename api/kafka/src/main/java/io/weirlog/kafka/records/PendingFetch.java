package io.weirlog.kafka.records;

import io.weirlog.common.Futures;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.log.LogSlice;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.ColdReadException;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.partition.DelayedFetch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/// One Fetch. It reads its due partitions, and where that is less than the reader wants, waits until there is more and
/// reads them again.
public final class PendingFetch extends DelayedFetch<FetchedPartition> {
    /// Reading more partitions inline would keep the network thread from its other connections.
    private static final int IN_PLACE_PARTITIONS_MAX = 100;

    private final Dependencies dependencies;
    private final FetchRequestData request;
    private final FetchScope scope;
    private final RequestContext context;
    private final PartitionFetcher fetcher;
    private final long bytesMax;
    private final CompletableFuture<Reply> reply = new CompletableFuture<>();

    /// The result of each topic's last check, by id and name. A denial lasts for the request, so it is audited once.
    private final Map<Map.Entry<Uuid, String>, Errors> denials = new HashMap<>();

    /// The partitions of the last read. Reads follow each other, though on changing threads.
    private List<FetchTopic> due = List.of();

    private int deniedPartitions;

    /// @param partitions wake the fetch when there is more to read
    /// @param executor for reads, which may wait for a disk
    /// @param oneDisk whether all partitions lie in one data directory, and no read uses the archive's cache
    public record Dependencies(
            ReplicaManager partitions, Executor executor, ScheduledExecutorService timers, boolean oneDisk) {}

    /// @param bytesMax the broker's limit on the record bytes of a response
    PendingFetch(
            Dependencies dependencies,
            FetchRequestData request,
            FetchScope scope,
            RequestContext context,
            PartitionFetcher fetcher,
            int bytesMax) {
        super(dependencies.timers(), dependencies.executor(), fetcher.waitMillis());
        this.dependencies = dependencies;
        this.request = request;
        this.scope = scope;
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
        due = scope.due();
        if (Thread.currentThread().isVirtual()) {
            return readAll();
        }
        int partitions = 0;
        for (var topic : due) {
            partitions += topic.partitions().size();
        }
        try {
            return isQuick(partitions) ? readInPlace() : readElsewhere();
        } catch (ColdReadException e) {
            return readElsewhere();
        }
    }

    /// With several disks the network thread uses no file, because a hung disk must not block the others' clients.
    private CompletableFuture<List<FetchedPartition>> readInPlace() {
        return dependencies.oneDisk() ? CachedReads.only(this::readAll) : CachedReads.inMemory(this::readAll);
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
        var room = new PartitionFetcher.Room(bytesMax, 0, true);
        deniedPartitions = 0;
        for (var topic : due) {
            int first = reading.size();
            var key = Map.entry(topic.topicId(), topic.topic());
            var denial = denials.computeIfAbsent(key, _ -> fetcher.denial(topic, context));
            if (denial == Errors.NONE) {
                room = readTopic(topic, room, reading);
                // The fetch may have waited for a minute. It must get no records written after a right ended.
                denial = fetcher.denial(topic, context);
            }
            if (denial != Errors.NONE) {
                denials.put(key, denial);
                deniedPartitions += topic.partitions().size();
                deny(topic, denial, reading.subList(first, reading.size()));
            }
        }
    }

    /// Returns the room that is left for later topics.
    private PartitionFetcher.Room readTopic(
            FetchTopic topic, PartitionFetcher.Room before, List<CompletableFuture<FetchedPartition>> reading) {
        var room = before;
        var named = fetcher.topic(topic);
        for (var wanted : topic.partitions()) {
            var fetched = fetcher.fetch(named, wanted, room);
            if (fetched.isDone() && !fetched.isCompletedExceptionally()) {
                room = room.after(fetched.join());
            }
            reading.add(fetched);
        }
        return room;
    }

    private static void deny(FetchTopic topic, Errors denial, List<CompletableFuture<FetchedPartition>> results) {
        close(results);
        results.clear();
        topic.partitions()
                .forEach(wanted ->
                        results.add(CompletableFuture.completedFuture(PartitionFetcher.failed(wanted, denial))));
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

    /// Denied partitions do not end the wait for the others, as in Kafka.
    @Override
    protected boolean isEnough(List<FetchedPartition> found) {
        long bytes = 0;
        int settled = 0;
        for (var one : found) {
            bytes += one.isIdle() ? 0 : one.sizeBytes();
            settled += one.more().isEmpty() ? 1 : 0;
        }
        return (found.size() == deniedPartitions && !scope.hasMoreThan(found.size()))
                || bytes >= Math.min(request.minBytes(), bytesMax)
                || settled > deniedPartitions;
    }

    @Override
    protected ReplicaManager.Watch watch(FetchedPartition found, Runnable wake) {
        return found.more()
                .map(more -> more.watch(dependencies.partitions(), wake))
                .orElse(() -> {});
    }

    @Override
    protected ReplicaManager.Watch watchOthers(Runnable wake) {
        return scope.watch(wake);
    }

    @Override
    protected Executor reader(List<FetchedPartition> found) {
        return isQuick(found.size()) ? context.connection().thread() : dependencies.executor();
    }

    /// Returns whether the network thread tries the read.
    private static boolean isQuick(int partitions) {
        return partitions <= IN_PLACE_PARTITIONS_MAX;
    }

    @Override
    protected void answer(List<FetchedPartition> found) {
        var answer = new FetchResponseData();
        var slices = new ArrayList<LogSlice>();
        var next = found.iterator();
        for (var topic : due) {
            var entry = new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            for (var _ : topic.partitions()) {
                var result = next.next();
                scope.found(topic, result);
                entry.partitions().add(result.answer());
                slices.addAll(result.slices());
            }
            answer.responses().add(entry);
        }
        fetcher.addEndpoints(answer);
        reply.complete(new Reply.Body(answer, slices));
    }
}
