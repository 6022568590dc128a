package io.weirlog.kafka.records;

import io.weirlog.common.TopicId;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.partition.RestoredTopics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Remembers to which topic the offsets belong at which connections continue their fetches by name. Thread-safe.
///
/// A topic that is created again begins at offset 0, so a consumer that continues at its old offset would skip records.
/// It gets one `OFFSET_OUT_OF_RANGE` instead. A needless error would make another consumer skip or repeat records, so
/// only the exact offsets count that the old topic has left on this connection. An offset stops counting once the new
/// topic has given it out.
public final class NamedPositions {
    /// A consumer has two positions in each partition. Each takes about 130 bytes.
    static final int OF_CONNECTION_MAX = 4_000;

    private static final int OF_ALL_MAX = 100_000;
    /// After this time an offset more likely comes from a commit in the new topic.
    static final long UNUSED_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /// The key is the identity of the future that completes when the connection closes.
    private final Map<Object, OfConnection> connections = new ConcurrentHashMap<>();
    private final Semaphore room;

    private record Position(String topic, int partition, long offset) {}

    /// @param before the offset of the fetch that has led here, which its consumer may still repeat
    private record Use(TopicId topic, long before, long nanos) {}

    public NamedPositions() {
        this(OF_ALL_MAX);
    }

    NamedPositions(int positionsMax) {
        this.room = new Semaphore(positionsMax);
    }

    /// @param closed identifies the connection, and ends its positions
    OfConnection of(CompletableFuture<RequestContext.Closed> closed) {
        Object key = closed;
        var known = connections.get(key);
        if (known != null) {
            return known;
        }
        var positions = connections.computeIfAbsent(key, _ -> new OfConnection());
        var _ = closed.whenComplete((_, _) -> {
            connections.remove(key);
            positions.close();
        });
        return positions;
    }

    /// Returns the positions of a connection that has fetched by name.
    Optional<OfConnection> known(CompletableFuture<RequestContext.Closed> closed) {
        Object key = closed;
        return Optional.ofNullable(connections.get(key));
    }

    /// The positions of one connection, which has one fetch at a time.
    final class OfConnection {
        /// The least recently used position comes first.
        private final LinkedHashMap<Position, Use> uses = new LinkedHashMap<>();
        /// The positions that the running fetch refuses. They stay until its response is certain, because it may read
        /// again.
        private final List<Position> refused = new ArrayList<>();

        private boolean closed;

        /// Returns whether the offset belongs to an earlier topic of this name. A restore continues the offsets.
        synchronized boolean refuses(TopicImage topic, int partition, long offset, long nowNanos) {
            var position = new Position(topic.name(), partition, offset);
            var use = uses.get(position);
            if (use == null
                    || use.topic().equals(topic.id())
                    || nowNanos - use.nanos() > UNUSED_NANOS_MAX
                    || RestoredTopics.isRestoredFrom(topic, use.topic())
                    || RestoredTopics.replaces(topic.id(), use.topic())
                    || RestoredTopics.folders(topic).contains(use.topic())) {
                return false;
            }
            if (refused.size() < OF_CONNECTION_MAX) {
                refused.add(position);
            }
            return true;
        }

        /// Forgets the positions that a response has refused.
        synchronized void responded() {
            refused.forEach(this::leave);
            refused.clear();
        }

        /// Notes a read, after which its consumer fetches `from` again or continues at `next`.
        synchronized void read(TopicImage topic, int partition, long from, long next, long nowNanos) {
            var position = new Position(topic.name(), partition, from);
            var use = uses.get(position);
            if (use != null && use.before() != from) {
                remove(new Position(topic.name(), partition, use.before()));
            }
            put(position, new Use(topic.id(), from, nowNanos));
            if (next != from) {
                put(new Position(topic.name(), partition, next), new Use(topic.id(), from, nowNanos));
            }
        }

        /// Notes an offset that a lookup has found in the present topic.
        synchronized void listed(TopicImage topic, int partition, long offset) {
            uses.computeIfPresent(
                    new Position(topic.name(), partition, offset),
                    (_, use) -> new Use(topic.id(), use.before(), use.nanos()));
        }

        private void leave(Position position) {
            var use = uses.get(position);
            if (use != null) {
                remove(position);
                var before = new Position(position.topic(), position.partition(), use.before());
                var earlier = uses.get(before);
                if (earlier != null && earlier.topic().equals(use.topic())) {
                    remove(before);
                }
            }
        }

        /// Offset 0 skips nothing in any topic. Without room, a position replaces the connection's oldest one.
        private void put(Position position, Use use) {
            if (!closed
                    && position.offset() > 0
                    && (uses.containsKey(position)
                            || (uses.size() < OF_CONNECTION_MAX && room.tryAcquire())
                            || uses.pollFirstEntry() != null)) {
                uses.putLast(position, use);
            }
        }

        private void remove(Position position) {
            if (uses.remove(position) != null) {
                room.release();
            }
        }

        private synchronized void close() {
            closed = true;
            room.release(uses.size());
            uses.clear();
        }
    }
}
