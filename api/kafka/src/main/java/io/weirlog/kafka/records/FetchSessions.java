package io.weirlog.kafka.records;

import io.weirlog.replication.ReplicaManager;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/// A port's fetch sessions. Thread-safe.
///
/// A session belongs to one connection and its user, and ends with it. So nobody can use or evict another's session.
/// Clients begin a new session after a broken connection anyway. A client that finds no room makes full fetches.
final class FetchSessions {
    private static final int TOPIC_IDS_SINCE = 13;

    private final long bytesMax;
    private final BiFunction<FetchedPartition.More, Runnable, ReplicaManager.Watch> watches;
    private final Map<Owner, Slot> slots = new ConcurrentHashMap<>();
    private final Map<String, Long> bytesOfUsers = new HashMap<>();
    private long bytes;

    /// @param closed identifies the connection, and completes at its end
    record Owner(CompletableFuture<?> closed, String user) {}

    sealed interface Begun {
        record With(FetchScope scope) implements Begun {}

        record Refused(Errors error) implements Begun {}
    }

    FetchSessions(long bytesMax, BiFunction<FetchedPartition.More, Runnable, ReplicaManager.Watch> watches) {
        this.bytesMax = bytesMax;
        this.watches = watches;
    }

    /// Opens, continues or closes the owner's session, as the request's epoch says.
    Begun begin(Owner owner, FetchRequestData request, int version, long nowNanos) {
        var slot = slots.get(owner);
        if (slot == null) {
            var added = new Slot(owner);
            slots.put(owner, added);
            var _ = owner.closed().thenRun(() -> {
                slots.remove(owner);
                added.close();
            });
            slot = added;
        }
        return slot.begin(request, version >= TOPIC_IDS_SINCE, nowNanos);
    }

    /// A user may have half of the room that the other users leave.
    private synchronized long roomFor(String user) {
        long own = bytesOfUsers.getOrDefault(user, 0L);
        return Math.max(0, (bytesMax - bytes + own) / 2 - own);
    }

    private synchronized boolean charge(String user, long change) {
        if (change > roomFor(user)) {
            return false;
        }
        bytes += change;
        bytesOfUsers.merge(user, change, Long::sum);
        bytesOfUsers.remove(user, 0L);
        return true;
    }

    /// Holds one owner's session. The lock orders its requests and the end of its connection.
    private final class Slot {
        private final Owner owner;
        private @Nullable FetchSession session;
        private boolean usesTopicIds;
        private long chargedBytes;

        Slot(Owner owner) {
            this.owner = owner;
        }

        synchronized Begun begin(FetchRequestData request, boolean topicIds, long nowNanos) {
            if (request.sessionEpoch() == FetchMetadata.INITIAL_EPOCH) {
                close();
                var opened =
                        new FetchSession(ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE), watches, nowNanos);
                session = opened;
                usesTopicIds = topicIds;
                return new Begun.With(update(opened, request, nowNanos) ? opened : request::topics);
            }
            var named = session != null && session.id() == request.sessionId() ? session : null;
            if (request.sessionEpoch() == FetchMetadata.FINAL_EPOCH) {
                if (named != null) {
                    close();
                }
                return new Begun.With(request::topics);
            }
            if (named == null) {
                return new Begun.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
            }
            if (named.nextEpoch() != request.sessionEpoch()) {
                return new Begun.Refused(Errors.INVALID_FETCH_SESSION_EPOCH);
            }
            if (usesTopicIds != topicIds) {
                return new Begun.Refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
            }
            if (!update(named, request, nowNanos)) {
                return new Begun.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
            }
            if (chargedBytes == 0) {
                close(); // Kafka, too, ends a session that has forgotten all its partitions.
                return new Begun.With(List::of);
            }
            return new Begun.With(named);
        }

        private boolean update(FetchSession open, FetchRequestData request, long nowNanos) {
            if (owner.closed().isDone()
                    || !open.update(request, chargedBytes + roomFor(owner.user()), nowNanos)
                    || !charge(owner.user(), open.sizeBytes() - chargedBytes)) {
                close();
                return false;
            }
            chargedBytes = open.sizeBytes();
            return true;
        }

        synchronized void close() {
            if (session != null) {
                session.close();
                session = null;
                charge(owner.user(), -chargedBytes);
                chargedBytes = 0;
            }
        }
    }
}
