package io.weirlog.kafka.records;

import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.replication.ReplicaManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.jspecify.annotations.Nullable;

/// One Fetch. It reads all its partitions, and where that is less than the reader wants, waits until there is more and
/// reads them again.
public final class PendingFetch {
    private static final long WAIT_MILLIS_MAX = 60_000;
    /// More would keep the network's thread from its other connections.
    private static final int IN_PLACE_PARTITIONS_MAX = 100;

    private final Means means;
    private final FetchRequestData request;
    private final RequestContext context;
    private final PartitionFetcher fetcher;
    private final long bytesMax;
    private final CompletableFuture<Reply> reply = new CompletableFuture<>();
    /// Ends the wait that is under way.
    private volatile CompletableFuture<Void> wake = new CompletableFuture<>();
    /// The time is over: the reader gets what there is.
    private volatile boolean last;

    private boolean timed;

    /// @param partitions tell when there is more to read
    /// @param executor for reads, which may wait for a disk
    /// @param oneDisk whether all partitions lie in one data directory
    public record Means(
            ReplicaManager partitions, Executor executor, ScheduledExecutorService timers, boolean oneDisk) {}

    /// @param bytesMax the most that the node answers with
    PendingFetch(
            Means means, FetchRequestData request, RequestContext context, PartitionFetcher fetcher, int bytesMax) {
        this.means = means;
        this.request = request;
        this.context = context;
        this.fetcher = fetcher;
        this.bytesMax = Math.min(request.maxBytes(), bytesMax);
        this.last = request.maxWaitMs() <= 0 || request.minBytes() <= 0;
    }

    CompletableFuture<Reply> begin() {
        var _ = context.hurry().thenRun(this::finish);
        attempt();
        return reply;
    }

    /// The next attempt is the last.
    private void finish() {
        last = true;
        wake.complete(null);
    }

    private void attempt() {
        var isLast = last;
        List<CompletableFuture<FetchedPartition>> reading = new ArrayList<>();
        try {
            readInto(reading);
        } catch (RuntimeException | Error e) {
            close(reading);
            throw e;
        }
        var all = CompletableFuture.allOf(reading.toArray(CompletableFuture<?>[]::new));
        Runnable next =
                () -> judge(reading.stream().map(CompletableFuture::join).toList(), isLast);
        // A proof of leadership comes on the thread of the partition's owner, which must not encode answers.
        var judged = all.isDone() ? all.thenRun(next) : all.thenRunAsync(next, means.executor());
        var _ = judged.exceptionally(failure -> {
            close(reading);
            return fail(failure);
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

    /// Nobody else would answer.
    private @Nullable Void fail(Throwable failure) {
        reply.completeExceptionally(failure);
        return null;
    }

    private void judge(List<FetchedPartition> found, boolean isLast) {
        var bytes = found.stream().mapToLong(FetchedPartition::sizeBytes).sum();
        var urgent = found.stream().anyMatch(one -> one.more().isEmpty());
        if (isLast || urgent || found.isEmpty() || bytes >= Math.min(request.minBytes(), bytesMax)) {
            reply.complete(answer(found));
        } else {
            found.forEach(FetchedPartition::close);
            await(found);
        }
    }

    private void await(List<FetchedPartition> found) {
        var next = new CompletableFuture<Void>();
        wake = next;
        if (last) {
            next.complete(null); // Whoever ended the wait may have found the one before.
        }
        if (!timed) {
            timed = true;
            var timer = means.timers()
                    .schedule(this::finish, Math.min(request.maxWaitMs(), WAIT_MILLIS_MAX), TimeUnit.MILLISECONDS);
            var _ = reply.whenComplete((_, _) -> timer.cancel(false));
        }
        var watches = found.stream()
                .flatMap(one -> one.more().stream())
                .map(more -> more.watch(means.partitions(), () -> next.complete(null)))
                .toList();
        // What has just been written is in memory, so the connection's thread hardly ever waits for the disk. Where
        // there are several, one that hangs must not stop the clients of the others, who share that thread.
        var inPlace = means.oneDisk() && found.size() <= IN_PLACE_PARTITIONS_MAX;
        var reader = inPlace ? context.connection().thread() : means.executor();
        var _ = next.thenRunAsync(
                        () -> {
                            watches.forEach(ReplicaManager.Watch::close);
                            attempt();
                        },
                        reader)
                .exceptionally(this::fail);
    }

    private Reply answer(List<FetchedPartition> found) {
        var answer = new FetchResponseData();
        var next = found.iterator();
        for (var topic : request.topics()) {
            var entry = new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            topic.partitions().forEach(_ -> entry.partitions().add(next.next().answer()));
            answer.responses().add(entry);
        }
        fetcher.addEndpoints(answer);
        return new Reply.Body(
                answer,
                found.stream()
                        .map(FetchedPartition::slice)
                        .flatMap(Optional::stream)
                        .toList());
    }
}
