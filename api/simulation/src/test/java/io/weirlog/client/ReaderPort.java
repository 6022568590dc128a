package io.weirlog.client;

import io.weirlog.record.MalformedBatchException;
import io.weirlog.v1.Assigned;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.Credit;
import io.weirlog.v1.EndOfPartition;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Resume;
import io.weirlog.wire.Framed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// The simulator's way into the Java consumer of one partition: where it is, what it asks of a stream, and what it
/// makes of the messages. Connections, threads and pauses are the simulator's.
public final class ReaderPort {
    private static final ClientConfig CONFIG = new ClientConfig(
            List.of(Address.parse("unused:1")),
            false,
            false,
            false,
            "consumer",
            Duration.ZERO,
            Duration.ZERO,
            1 << 20,
            Optional.empty(),
            Optional.empty(),
            Tracing.OFF);

    private static final int BUFFER_RECORDS = 20;
    private static final int BUFFER_BYTES = 4_000;

    private final ConsumerOptions options;
    private final CreditWindow credit = new CreditWindow(BUFFER_RECORDS, BUFFER_BYTES);
    private final Consumer<ConsumeRequest> requests;
    private Optional<PartitionReading> reading = Optional.empty();

    /// @param requests what is to be sent over the present stream
    public ReaderPort(String topic, int partition, Consumer<ConsumeRequest> requests) {
        // Its oracle expects every record. The group of the main topic reads with the default isolation.
        this.options = ConsumerOptions.builder()
                .partition(topic, partition)
                .isolation(Isolation.READ_UNCOMMITTED)
                .bufferRecords(BUFFER_RECORDS)
                .bufferBytes(BUFFER_BYTES)
                .build();
        this.requests = requests;
    }

    /// A record that the consumer returns.
    ///
    /// @param leaderEpoch of its batch
    public record Returned(ConsumerRecord record, OptionalInt leaderEpoch) {}

    /// The first message of another stream, which goes on where the last one ended.
    public ConsumeInitial begin() {
        var initial = Subscription.initial(options, reading.stream().toList(), credit.open(), CONFIG);
        reading.ifPresent(PartitionReading::requested);
        return initial;
    }

    public void assigned(Assigned assigned) {
        var partition = assigned.getPartitions(0);
        if (reading.isEmpty()) {
            reading = Optional.of(new PartitionReading(
                    new PartitionRef(partition.getTopic(), partition.getPartition()),
                    partition.getTopicId(),
                    partition.getAssignment(),
                    partition.getStartOffset()));
        } else {
            reading.get().reassigned(partition.getAssignment(), partition.getStartOffset());
            tellPosition(reading.get());
        }
    }

    private void tellPosition(PartitionReading of) {
        of.takeSeek()
                .ifPresent(seek -> requests.accept(
                        ConsumeRequest.newBuilder().setSeek(seek).build()));
    }

    /// One at a time, so that [#position] is that after each.
    public void take(Framed<ConsumeResponse> message, Consumer<Returned> returned) throws MalformedBatchException {
        var batch = message.message().getBatch();
        var of = reading.orElseThrow();
        if (of.accepts(batch)) {
            var cursor = new BatchCursor(of, message);
            List<ConsumerRecord> next = new ArrayList<>();
            for (var isUsedUp = false; !isUsedUp; next.clear()) {
                isUsedUp = readOne(cursor, next);
                next.forEach(record -> returned.accept(new Returned(record, of.lastLeaderEpoch())));
            }
        } else {
            of.discarded(batch);
        }
        creditAfter(batch.getRecordCount(), message.payload().length())
                .ifPresent(more -> requests.accept(
                        ConsumeRequest.newBuilder().setCredit(more).build()));
    }

    private Optional<Credit> creditAfter(int records, int bytes) {

        credit.done(records, bytes);
        return credit.replenish();
    }

    /// Notes damage as the consumer does, so that the next stream asks the broker to validate its first read.
    private static boolean readOne(BatchCursor cursor, List<ConsumerRecord> next) throws MalformedBatchException {
        try {
            return cursor.readInto(next, 1);
        } catch (MalformedBatchException e) {
            var _ = cursor.reading().unreadable();
            cursor.reading().readAgain();
            throw e;
        }
    }

    public void endTold(EndOfPartition end) {
        reading.orElseThrow().endTold(end.getNextOffset(), end.getHighWatermark());
    }

    /// What it reads next; 0 before it knows.
    public long position() {
        return reading.map(PartitionReading::position).orElse(0L);
    }

    public boolean isCaughtUp() {
        return reading.filter(PartitionReading::isAtEnd).isPresent();
    }

    public void seek(long offset) {
        reading.ifPresent(of -> {
            of.sought(offset);
            tellPosition(of);
        });
    }

    public void pauseAndResume() {
        reading.filter(PartitionReading::isNamed).ifPresent(of -> {
            of.pause();
            of.resume();
            tellPosition(of);
            requests.accept(ConsumeRequest.newBuilder()
                    .setResume(Resume.newBuilder().addAssignments(of.assignment()))
                    .build());
        });
    }

    /// Whether a problem is of an offset that a seek has left behind since.
    public boolean hasLeftBehind(Problem problem) {
        var offset = problem.getMetadataOrDefault("offset", "");
        return reading.filter(PartitionReading::hasSought).isPresent()
                && !offset.isEmpty()
                && Long.parseLong(offset) != position();
    }
}
