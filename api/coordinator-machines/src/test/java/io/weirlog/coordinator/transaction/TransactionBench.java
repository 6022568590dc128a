package io.weirlog.coordinator.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.MovableBudget;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;

/// One machine with a clock that tests turn, and everything that it has written.
final class TransactionBench {
    static final TransactionalId ID = new TransactionalId("orders-1");
    static final TopicId TOPIC = new TopicId(new UUID(0, 1));
    /// With as many partitions as a transaction may have.
    static final TopicId LARGE_TOPIC = new TopicId(new UUID(0, 2));

    static final int TIMEOUT_MILLIS = 10_000;

    final List<TransactionRecord> log = new ArrayList<>();
    private final Map<RequestNumber, TransactionReply> replies = new HashMap<>();
    private final TransactionConfig config;
    private TransactionMachine machine;
    private long nowMillis = 1_000_000;
    private long wallAheadMillis = 1_700_000_000_000L;
    private long numbers;
    final MovableBudget budget;
    private long producerIds;
    /// No more are given then.
    private long producerIdsEnd = Long.MAX_VALUE;

    TransactionBench() {
        this(TransactionConfig.of(16 << 20, 3_600_000, 900_000, 7 * 86_400_000L));
    }

    TransactionBench(TransactionConfig config) {
        this(config, List.of());
    }

    /// Loads the log of another coordinator.
    TransactionBench(TransactionConfig config, List<TransactionRecord> records) {
        this.config = config;
        budget = new MovableBudget(config::partitionBytesMax);
        machine = new TransactionMachine(config, budget);
        log.addAll(records);
        records.forEach(machine::replay);
        begin(1);
    }

    /// Some partitions of one topic, and all of the large one.
    record Partitions(long metadataIndex, int count) implements KnownPartitions {
        @Override
        public boolean contains(TopicPartition partition) {
            return partition.topicId().equals(LARGE_TOPIC)
                    || (partition.topicId().equals(TOPIC) && partition.partition() < count);
        }
    }

    static NavigableSet<TopicPartition> partitions(int... numbers) {
        var partitions = new TreeSet<TopicPartition>();
        for (var number : numbers) {
            partitions.add(new TopicPartition(TOPIC, number));
        }
        return partitions;
    }

    /// Another coordinator takes over: it knows what is in the log, or in what compaction has left of it.
    void failOver() {
        var former = machine.records();
        var copies = List.of(
                log, SimLog.mixed(log, log.size() / 3), SimLog.mixed(log, log.size() / 2), SimLog.compacted(log));
        for (var records : copies) {
            machine = new TransactionMachine(config, budget);
            records.forEach(machine::replay);
            assertEquals(former, machine.records());
        }
        begin(1);
    }

    private void begin(long metadataIndex) {
        step(new TransactionEvent.Loaded(now()));
        step(new TransactionEvent.TopicsChanged(now(), new Partitions(metadataIndex, 8)));
    }

    TransactionMachine machine() {
        return machine;
    }

    private Moment now() {
        return new Moment(nowMillis, nowMillis + wallAheadMillis);
    }

    void stepWallClock(long millis) {
        wallAheadMillis += millis;
    }

    /// The next producers get ids from here on.
    void withoutProducerIds() {
        producerIdsEnd = producerIds;
    }

    void withProducerIds() {
        producerIdsEnd = Long.MAX_VALUE;
    }

    /// Time goes on, with a tick whenever one is due.
    void pass(long millis) {
        var end = nowMillis + millis;
        while (machine.nextTickMillis().orElse(Long.MAX_VALUE) <= end) {
            nowMillis = Math.max(nowMillis, machine.nextTickMillis().orElse(0));
            step(new TransactionEvent.Tick(now()));
        }
        nowMillis = end;
    }

    private void step(TransactionEvent event) {
        if (machine.needsProducerId() && producerIds < producerIdsEnd) {
            machine.giveProducerId(producerIds++);
        }
        var decided = machine.step(event);
        decided.parts().forEach(log::addAll);
        decided.replies().forEach(reply -> replies.put(reply.number(), reply.reply()));
    }

    /// Of a request, if it has been answered.
    Optional<TransactionReply> reply(RequestNumber number) {
        return Optional.ofNullable(replies.get(number));
    }

    RequestNumber send(TransactionRequest request) {
        var number = new RequestNumber(++numbers);
        step(new TransactionEvent.Requested(now(), number, request));
        return number;
    }

    <R extends TransactionReply> R ask(Class<R> kind, TransactionRequest request) {
        return assertInstanceOf(kind, reply(send(request)).orElseThrow());
    }

    TransactionError refusal(TransactionRequest request) {
        return ask(TransactionReply.Refused.class, request).reason();
    }

    Producer init() {
        return ask(TransactionReply.Initialized.class, init(Optional.empty(), Optional.empty()))
                .producer();
    }

    static TransactionRequest.Init init(Optional<Producer> owner, Optional<UUID> request) {
        return new TransactionRequest.Init(ID, TIMEOUT_MILLIS, owner, request, 0, "ann");
    }

    void write(Producer producer, int... partitions) {
        var _ = ask(TransactionReply.Open.class, confirm(producer, true, partitions));
    }

    static TransactionRequest.Confirm confirm(Producer producer, boolean joins, int... partitions) {
        return new TransactionRequest.Confirm(ID, producer, partitions(partitions), joins, 0);
    }

    static TransactionRequest.End end(Producer producer, Outcome outcome) {
        return new TransactionRequest.End(ID, producer, outcome, true, 0);
    }

    /// @return who writes the next transaction
    Producer commit(Producer producer) {
        return ask(TransactionReply.Ended.class, end(producer, Outcome.COMMIT)).next();
    }

    List<TransactionReply.Ending> takeEndings() {
        return ask(TransactionReply.Endings.class, new TransactionRequest.TakeEndings())
                .endings();
    }

    /// Writes the markers of all that is ending.
    List<TransactionReply.Ending> writeMarkers() {
        var endings = takeEndings();
        for (var ending : endings) {
            var _ = ask(TransactionReply.Done.class, new TransactionRequest.MarkersWritten(ending.id(), ending.end()));
        }
        return endings;
    }

    TransactionReply.State state() {
        return ask(TransactionReply.Described.class, new TransactionRequest.Describe(ID))
                .summary()
                .state();
    }
}
