package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The consumer over a `Consume` stream: everything happens on the thread that polls.
final class StreamConsumer extends ReadingConsumer {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Problem MOVED = Problems.problem(
            Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_LEADER, "the partition's leader has changed");

    private final ConsumeSession session;
    private final java.util.function.Consumer<Consumer> onClosed;
    /// An error deferred to the next poll, because the current one had records to return.
    private @Nullable WeirlogException failure;
    /// The pending redirects to other leaders, by partition.
    private final Map<PartitionRef, Address> ledElsewhere = new LinkedHashMap<>();
    /// The preferred read replicas that the broker has offered, by partition.
    private final Map<PartitionRef, Address> preferred = new LinkedHashMap<>();

    /// @param broker supplies the broker for each new stream
    /// @param onArrival called on any thread whenever a poll may find something; must not block
    StreamConsumer(
            ConsumerOptions options,
            Admin admin,
            Connections connections,
            Supplier<Address> broker,
            Runnable onArrival,
            java.util.function.Consumer<Consumer> onClosed) {
        this(
                new ConsumeSession(options, connections, broker, onArrival),
                admin,
                connections,
                options.maxPollRecords(),
                onClosed);
    }

    private StreamConsumer(
            ConsumeSession session,
            Admin admin,
            Connections connections,
            int recordsMax,
            java.util.function.Consumer<Consumer> onClosed) {
        super(new PartitionReader(session, admin, recordsMax), connections, "");
        this.session = session;
        this.onClosed = onClosed;
    }

    /// Returns and clears the pending redirects to other leaders.
    Map<PartitionRef, Address> takeLedElsewhere() {
        var taken = new LinkedHashMap<>(ledElsewhere);
        ledElsewhere.clear();
        return taken;
    }

    /// Returns and clears the offered preferred read replicas.
    Map<PartitionRef, Address> takePreferred() {
        var taken = new LinkedHashMap<>(preferred);
        preferred.clear();
        return taken;
    }

    /// Returns a copy of a partition's position from which another consumer can continue.
    Optional<PartitionReading> handedOver(PartitionRef partition) {
        return use.alone(() -> session.reading(partition).map(PartitionReading::handedOver));
    }

    /// Takes over another consumer's positions. Call it before the first poll.
    void adopt(Collection<PartitionReading> handedOver) {
        session.adopt(handedOver);
    }

    /// Returns whether a stream has ended since the last call.
    boolean takeBroken() {
        return session.takeBroken();
    }

    /// Limits the buffer to one of so many equal shares.
    void shareBuffer(int streams) {
        session.shareBuffer(streams);
    }

    /// Leaves a partition to another consumer.
    void giveAway(PartitionRef partition) {
        use.alone(() -> {
            session.reading(partition).ifPresent(reading -> {
                reader.pause(reading);
                reading.highWatermark(0); // The other consumer reports the lag.
            });
            return partition;
        });
    }

    /// Returns whether a batch or an end-of-partition message has arrived since this consumer took the partition.
    boolean hasServed(PartitionRef partition) {
        return use.alone(() ->
                session.reading(partition).filter(PartitionReading::isServed).isPresent());
    }

    /// Asks the broker again for a partition that was handed to another stream.
    ///
    /// @param position the other consumer's position, if known
    /// @param paused whether the application has paused the partition
    void takeBack(PartitionRef partition, Optional<PartitionReading> position, boolean paused) {
        use.alone(() -> {
            session.reading(partition).ifPresent(reading -> {
                reading.cameBack();
                if (reader.takeBack(reading, position, paused)) {
                    session.tryAgain(reading, MOVED);
                }
            });
            return partition;
        });
    }

    @Override
    public List<ConsumerRecord> poll(Duration timeout) {
        return use.alone(() -> counted(timeout, this::read));
    }

    private void read(List<ConsumerRecord> records, long deadlineNanos) throws InterruptedException {
        throwFailure();
        try {
            while (true) {
                reader.readInto(records);
                if (reader.isInBatch()) {
                    break;
                }
                session.replenish();
                var hasNews = !records.isEmpty() || !ledElsewhere.isEmpty() || !preferred.isEmpty();
                var message = session.next(hasNews ? 0 : deadlineNanos - System.nanoTime());
                if (message.isPresent()) {
                    handle(message.get());
                } else if (hasNews || deadlineNanos - System.nanoTime() <= 0) {
                    break;
                }
                use.checkOpen();
            }
        } catch (WeirlogException e) {
            failure = e;
        } catch (InterruptedException e) {
            if (records.isEmpty()) {
                throw e;
            }
            Thread.currentThread().interrupt();
        }
        if (records.isEmpty()) {
            throwFailure();
        }
    }

    private void throwFailure() {
        var thrown = failure;
        failure = null;
        if (thrown != null) {
            throw thrown;
        }
    }

    private void handle(Framed<ConsumeResponse> framed) {
        var message = framed.message();
        if (message.hasBatch()) {
            reader.take(framed);
            return;
        }
        if (message.hasPreferred()) {
            var offer = message.getPreferred();
            session.reading(offer.getAssignment()).ifPresent(reading -> {
                reading.located();
                Address.tryParse(offer.getReplica().getAddress())
                        .filter(session::mayUse)
                        .ifPresent(address -> preferred.put(reading.partition(), address));
            });
        } else if (message.hasEndOfPartition()) {
            reader.endTold(message);
        } else {
            var problem = message.getProblem();
            session.reading(problem.getAssignment()).ifPresent(reading -> onProblem(reading, problem.getProblem()));
        }
        framed.close();
    }

    private void onProblem(PartitionReading reading, Problem problem) {
        var elsewhere = problem.getReason() == ErrorReason.ERROR_REASON_NOT_LEADER
                ? Address.tryParse(problem.getMetadataOrDefault("leader_address", ""))
                : Optional.<Address>empty();
        if (elsewhere.isPresent()) {
            // The partition's position may be invalid, because the broker could not look it up.
            reading.troubled(System.nanoTime());
            reading.complained();
            if (session.mayUse(elsewhere.get())) {
                ledElsewhere.put(reading.partition(), elsewhere.get());
            } else if (!session.relay()) {
                session.tryAgain(reading, problem);
            }
            return;
        }
        if (ReconnectingStream.isRetriable(problem, 1)) {
            session.tryAgain(reading, problem);
            return;
        }
        var failed = WeirlogException.of(problem);
        if (PartitionReader.isBehind(reading, failed, reading.isReached())) {
            session.tryAgain(reading, problem);
            return;
        }
        if (!PartitionReader.isLeftBehind(reading, failed)) {
            throw failed;
        }
    }

    @Override
    boolean hasToTell() {
        return failure != null;
    }

    @Override
    public void close() {
        end();
        session.interrupt();
        use.afterwards(
                () -> {
                    reader.drop();
                    // A concurrent poll may have opened another stream.
                    session.interrupt();
                },
                CLOSE_TIMEOUT);
        onClosed.accept(this);
    }
}
