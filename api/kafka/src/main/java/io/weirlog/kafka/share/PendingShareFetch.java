package io.weirlog.kafka.share;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.Verdict;
import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.request.ReadTurns;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
/// One ShareFetch that acquires records: it waits for its quota, takes leases, and reads them into its answer.

final class PendingShareFetch {
    private static final long TURN_SECONDS_MAX = 5;
    private static final long FAILURE_PAUSE_MILLIS = 500;

    /// The most bytes to read on the network thread. More would delay its other connections.
    private static final int IN_PLACE_BYTES_MAX = 64 * 1024;

    private static final int IN_PLACE_RANGES_MAX = 16;

    /// Batches may be larger than their leased records. The leases beyond this margin are given back.
    private static final int MARGIN_BYTES = 1 << 20;

    /// Copied records stay in memory until the client reads the answer.
    private static final int COPIED_BYTES_MAX = 64 * 1024;

    private final Dependencies dependencies;
    private final ServedBroker broker;
    private final RequestContext context;
    private final ShareSessions.Session session;
    private final Acknowledgements acknowledgements;
    private final ShareFetchAnswer answer;

    /// @param oneDisk whether all partitions lie in one data directory
    record Dependencies(ServedBroker broker, PartitionLookup partitions, ShareSessions sessions, boolean oneDisk) {}

    PendingShareFetch(
            Dependencies dependencies,
            RequestContext context,
            ShareSessions.Session session,
            Acknowledgements acknowledgements,
            ShareFetchAnswer answer) {
        this.dependencies = dependencies;
        this.broker = dependencies.broker();
        this.context = context;
        this.session = session;
        this.acknowledgements = acknowledgements;
        this.answer = answer;
    }

    /// Delays an answer without records, which a client would follow with its next fetch at once.
    static CompletableFuture<Void> pause(RequestContext context, long millis) {
        return context.hurry().copy().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
    }

    /// Waits for the read quota before taking leases, which would otherwise run down during the wait. The bytes are
    /// charged afterwards.
    CompletableFuture<Void> run(QueueRequest.Wish wish) {
        var turn = new ReadTurns(broker.throttle(), context.client()).take(1);
        if (turn.isGranted()) {
            return take(wish);
        }
        var _ = context.hurry().thenRun(turn::withdraw);
        return turn.granted()
                .orTimeout(TURN_SECONDS_MAX, TimeUnit.SECONDS)
                .handle((_, late) -> late == null)
                .thenCompose(granted -> granted
                        ? take(wish)
                        : acknowledgements.send(broker.entries().queues(), session.group()));
    }

    private CompletableFuture<Void> take(QueueRequest.Wish wish) {
        var random = ThreadLocalRandom.current();
        var id = new UUID(random.nextLong(), random.nextLong());
        var taking = broker.entries()
                .queues()
                .take(session.group(), id, session.holder().name(), acknowledgements.settlements(), wish);
        var _ = context.hurry().thenRun(taking::endWait);
        return taking.result()
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> failed(failure, wish).thenApply(_ -> Optional.empty()))
                .thenCompose(taken ->
                        taken.isPresent() ? taken(taken.get(), wish) : CompletableFuture.completedFuture(null));
    }

    /// Answers without records if the coordinator fails, because an error code would make the consumer's `poll` throw.
    private CompletableFuture<Void> failed(Throwable failure, QueueRequest.Wish wish) {

        acknowledgements.failed(failure);
        return pause(context, Math.min(wish.waitMillis(), FAILURE_PAUSE_MILLIS));
    }

    private CompletableFuture<Void> taken(QueueReply.Taken taken, QueueRequest.Wish wish) {
        return CompletableFuture.runAsync(
                        () -> {
                            acknowledgements.settled(taken.outcomes());
                            if (mayDeliver() && dependencies.sessions().leased(session, taken)) {
                                read(taken.ranges(), wish.bytesMax() + MARGIN_BYTES);
                            } else {
                                settle(givenBack(taken.ranges()));
                            }
                        },
                        reader(taken.ranges()))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        settle(givenBack(taken.ranges()));
                    }
                });
    }

    /// Whether the connection, the login and the permission are still valid after the wait.
    private boolean mayDeliver() {
        return !context.end().isDone()
                && context.connection().login().lapse().isEmpty()
                && context.authorizer().permits(Operation.READ, ResourceType.GROUP, session.group());
    }

    /// Chooses the thread that reads. Small reads of recent records come from memory, so they use the network thread.
    /// With several disks they do not, because one hanging disk must not block that thread.
    private Executor reader(List<LeasedRange> ranges) {
        var isQuick = ranges.isEmpty() || (dependencies.oneDisk() && ranges.size() <= IN_PLACE_RANGES_MAX);
        long bytes = 0;
        for (var range : ranges) {
            bytes += range.bytes();
            isQuick = isQuick
                    && bytes <= IN_PLACE_BYTES_MAX
                    && !dependencies
                            .partitions()
                            .isInOlderSegment(range.partition(), range.start().value());
        }
        return isQuick ? context.connection().thread() : broker.dependencies().executor();
    }

    private void read(List<LeasedRange> ranges, long bytesMax) {
        var byPartition = new LinkedHashMap<TopicPartition, List<LeasedRange>>();
        ranges.forEach(range -> byPartition
                .computeIfAbsent(range.partition(), _ -> new ArrayList<>())
                .add(range));
        var access = new PartitionAccess(dependencies.partitions(), context);
        var undelivered = new ArrayList<Settlement>();
        var opened = new ArrayList<LeasedBatches>();
        try {
            byPartition.forEach((id, own) -> {
                var partition = SharePartition.of(id);
                var error = access.error(partition);
                if (error != Errors.NONE) {
                    answer.add(partition, error);
                    undelivered.addAll(givenBack(own));
                    return;
                }
                var batches = new LeasedBatches(broker.entries().reads(), id, own);
                opened.add(batches);
                batches.read(bytesMax - answer.recordBytes(), COPIED_BYTES_MAX - answer.copiedBytes());
                answer.add(partition, batches);
                undelivered.addAll(batches.undelivered());
            });
            settle(undelivered);
            broker.throttle().adjust(context.client(), QuotaKey.BYTES_READ_PER_SECOND, answer.recordBytes() - 1);
        } catch (RuntimeException | Error e) {
            opened.forEach(LeasedBatches::close);
            throw e;
        }
    }

    private static List<Settlement> givenBack(List<LeasedRange> ranges) {
        return ranges.stream().map(range -> range.settle(Verdict.GIVE_BACK)).toList();
    }

    /// A failure is harmless: the records return when their leases end.
    private void settle(List<Settlement> undelivered) {
        if (!undelivered.isEmpty()) {
            var _ = broker.entries().queues().settle(session.group(), undelivered);
        }
    }
}
