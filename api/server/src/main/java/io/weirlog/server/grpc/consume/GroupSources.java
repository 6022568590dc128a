package io.weirlog.server.grpc.consume;

import io.weirlog.common.TopicPartition;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.AssignedPartition;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.Sources;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tells a group's member from which brokers it can read directly, and for how long. Used only on the stream's
/// sequential executor.
final class GroupSources {
    private static final long LOOK_MILLIS = 500;

    private final ConsumeStream stream;
    private final Subscriptions subscriptions;
    private final String rack;
    /// The sources that the client knows, by assignment number.
    private final Map<Integer, Source> told = new TreeMap<>();

    private long lookedAtIndex;
    private boolean looking;

    /// @param address empty for this broker
    private record Source(TopicPartition partition, String address) {}

    GroupSources(ConsumeStream stream, Subscriptions subscriptions, String rack) {
        this.stream = stream;
        this.subscriptions = subscriptions;
        this.rack = rack;
    }

    /// Adds the source to a new partition's announcement. Pauses the cursor if the client is to begin elsewhere.
    AssignedPartition add(Cursor cursor, AssignedPartition assigned) {
        var address = cursor.unresolvedStart == null ? subscriptions.source(rack, cursor.id) : "";
        told.put(cursor.assignment, new Source(cursor.id, address));
        lookedAtIndex = 0;
        lookLater();
        if (address.isEmpty()) {
            return assigned;
        }
        cursor.paused = true;
        return assigned.toBuilder().setSource(address).build();
    }

    void remove(int assignment) {
        told.remove(assignment);
    }

    void renew(long leaseMillis) {
        if (maySend()) {
            send(changes().setLease(ProtoTimes.duration(leaseMillis)));
        }
    }

    /// A client that reads nothing must not make messages pile up without a bound.
    private boolean maySend() {
        return stream.responses().isReady() || stream.responses().haveRoom();
    }

    private void send(Sources.Builder sources) {
        stream.responses().send(ConsumeResponse.newBuilder().setSources(sources).build());
    }

    private Sources.Builder changes() {
        var changes = Sources.newBuilder();
        var index = subscriptions.metadataIndex();
        if (index != lookedAtIndex) {
            lookedAtIndex = index;
            for (var entry : told.entrySet()) {
                var partition = entry.getValue().partition();
                var address = subscriptions.source(rack, partition);
                if (!address.equals(entry.getValue().address())) {
                    entry.setValue(new Source(partition, address));
                    changes.addPartitionsBuilder().setAssignment(entry.getKey()).setAddress(address);
                    lookLater();
                }
            }
        }
        return changes;
    }

    private void lookLater() {
        if (!looking) {
            looking = true;
            var step = Scheduler.step("group-sources", this::look, this::lookLater);
            CompletableFuture.delayedExecutor(LOOK_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> stream.execute(step));
        }
    }

    /// Reports changes between two leases, because a source that hangs cannot say that it was replaced.
    private void look() {
        looking = false;
        var changes = maySend() ? changes() : Sources.newBuilder();
        if (changes.getPartitionsCount() > 0) {
            send(changes);
        }
        if (told.values().stream().anyMatch(source -> !source.address().isEmpty())) {
            lookLater();
        }
    }
}
