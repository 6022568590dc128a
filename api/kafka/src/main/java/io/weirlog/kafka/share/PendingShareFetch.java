package io.weirlog.kafka.share;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.ColdReadException;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.ArchiveWait;
import io.weirlog.server.request.ReadTurns;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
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
        long bytesMax = wish.bytesMax() + MARGIN_BYTES;
        boolean inPlace = isQuick(taken.ranges());
        return CompletableFuture.completedFuture(taken.ranges())
                .thenComposeAsync(
                        ranges -> {
                            acknowledgements.settled(taken.outcomes());
                            if (!mayDeliver() || !dependencies.sessions().leased(session, taken)) {
                                settle(givenBack(ranges));
                            } else if (inPlace) {
                                return deliverInPlace(ranges, bytesMax);
                            } else {
                                deliver(ranges, read(ranges, bytesMax));
                            }
                            return CompletableFuture.<Void>completedFuture(null);
                        },
                        inPlace
                                ? context.connection().thread()
                                : broker.dependencies().executor())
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

    /// Returns whether the network thread tries the read. With several disks it does not, because it would open files,
    /// and one hanging disk must not block that thread.
    private boolean isQuick(List<LeasedRange> ranges) {
        return ranges.isEmpty()
                || (dependencies.oneDisk()
                        && ranges.size() <= IN_PLACE_RANGES_MAX
                        && ranges.stream().mapToLong(LeasedRange::bytes).sum() <= IN_PLACE_BYTES_MAX);
    }

    private CompletableFuture<Void> deliverInPlace(List<LeasedRange> ranges, long bytesMax) {
        try {
            deliver(ranges, CachedReads.only(() -> read(ranges, bytesMax)));
            return CompletableFuture.completedFuture(null);
        } catch (ColdReadException e) {
            return CompletableFuture.runAsync(
                    () -> deliver(ranges, read(ranges, bytesMax)),
                    broker.dependencies().executor());
        }
    }

    private record Found(
            Map<SharePartition, LeasedBatches> batches,
            Map<SharePartition, Errors> errors,
            List<Settlement> undelivered) {
        void close() {
            batches.values().forEach(LeasedBatches::close);
        }
    }

    /// Changes neither the answer nor the leases, so that another thread can begin again.
    private Found read(List<LeasedRange> ranges, long bytesMax) {
        var byPartition = new LinkedHashMap<TopicPartition, List<LeasedRange>>();
        ranges.forEach(range -> byPartition
                .computeIfAbsent(range.partition(), _ -> new ArrayList<>())
                .add(range));
        var access = new PartitionAccess(dependencies.partitions(), context);
        var found = new Found(new LinkedHashMap<>(), new LinkedHashMap<>(), new ArrayList<>());
        var wait = ArchiveWait.forLeases();
        long bytesLeft = bytesMax;
        long copyBytesLeft = COPIED_BYTES_MAX;
        try {
            for (var own : byPartition.entrySet()) {
                var partition = SharePartition.of(own.getKey());
                var error = access.error(partition);
                if (error != Errors.NONE) {
                    found.errors().put(partition, error);
                    found.undelivered().addAll(givenBack(own.getValue()));
                    continue;
                }
                var batches = new LeasedBatches(broker.entries().reads(), own.getKey(), own.getValue());
                found.batches().put(partition, batches);
                batches.read(bytesLeft, copyBytesLeft, wait);
                bytesLeft -= batches.records().sizeInBytes();
                copyBytesLeft -= batches.copiedBytes();
                found.undelivered().addAll(batches.undelivered());
            }
            return found;
        } catch (RuntimeException | Error e) {
            found.close();
            throw e;
        }
    }

    private void deliver(List<LeasedRange> ranges, Found found) {
        if (context.end().isDone()) { // The client has left during the read.
            found.close();
            settle(givenBack(ranges));
            return;
        }
        try {
            found.errors().forEach(answer::add);
            found.batches().forEach(answer::add);
            settle(found.undelivered());
            if (answer.recordBytes() > 0) {
                context.connection().pacing().delivered();
            }
            broker.throttle().adjust(context.client(), QuotaKey.BYTES_READ_PER_SECOND, answer.recordBytes() - 1);
        } catch (RuntimeException | Error e) {
            found.close();
            throw e;
        }
    }

    private static List<Settlement> givenBack(List<LeasedRange> ranges) {
        return ranges.stream()
                .map(range -> range.settle(LeaseVerdict.GIVE_BACK))
                .toList();
    }

    /// A failure is harmless: the records return when their leases end.
    private void settle(List<Settlement> undelivered) {
        if (!undelivered.isEmpty()) {
            var _ = broker.entries().queues().settle(session.group(), undelivered);
        }
    }
}
