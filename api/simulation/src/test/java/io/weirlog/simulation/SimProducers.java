package io.weirlog.simulation;

import io.weirlog.client.WindowPort;
import io.weirlog.common.TopicPartition;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.wire.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writers that know too little of the cluster and do not wait for ever. What they send again, under which numbers,
/// and how a batch ends is decided by the Java producer's own windows.
final class SimProducers {
    /// So many keys are in use at a time, and each for so many records: what becomes of it last is to stay.
    private static final int KEYS = 30;
    private static final int RECORDS_OF_KEY = 8;
    private static final List<Compression> CODECS = List.of(Compression.values());

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final Random codecs;
    private final List<Producer> producers = new ArrayList<>();
    private final Map<Integer, Map<Long, Long>> idempotentValues = new HashMap<>();
    private long values = 1;
    private boolean stopped;

    /// Its records are the numbers from `firstValue` on.
    static final class Batch {
        final long producer;
        final long firstValue;
        final int records;
        private final ByteBuffer bytes;
        /// Rises when an attempt begins and when it ends: answers to earlier ones are late.
        private int attempt;

        Batch(long producer, long firstValue, int records, ByteBuffer bytes) {
            this.producer = producer;
            this.firstValue = firstValue;
            this.records = records;
            this.bytes = bytes;
        }

        int records() {
            return records;
        }

        /// What is sent: the batch itself is stamped anew when its numbers change.
        ByteBuffer stamped(Optional<WindowPort.Numbers> numbers) {
            var copy = ByteBuffer.allocate(bytes.remaining());
            copy.put(bytes.duplicate()).flip();
            numbers.ifPresentOrElse(
                    its -> RecordBatch.stampProducer(
                            copy, 0, its.producerId(), its.producerEpoch(), its.baseSequence()),
                    () -> RecordBatch.stampCrc(copy, 0));
            return copy;
        }
    }

    /// What a writer makes of an answer.
    private enum Outcome {
        APPENDED,
        REFUSED,
        OUT_OF_SEQUENCE,
        UNKNOWN
    }

    SimProducers(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("producers");
        this.codecs = world.random("codecs");
    }

    Activity writers(boolean idempotent) {
        return new Activity() {
            @Override
            public void startOn(TopicPartition id) {
                for (var acks : idempotent ? List.of(Acks.ALL) : List.of(Acks.ALL, Acks.LEADER)) {
                    var producer = new Producer(id, idempotent, acks);
                    producers.add(producer);
                    producer.serveIn(random.nextInt(100_000));
                }
            }

            @Override
            public void stop() {
                stopped = true;
            }

            @Override
            public Optional<String> unrest() {
                return producers.stream()
                        .filter(each -> !each.window.isEmpty() && !cluster.isLeftWithoutReplicas(each.partition))
                        .map(each -> "a writer of p" + each.partition.partition() + " waits")
                        .findFirst();
            }
        };
    }

    RecordBatchBuilder newBuilder() {
        return new RecordBatchBuilder(anyCodec(), 128);
    }

    Compression anyCodec() {
        if (!cluster.plan.has(Variation.COMPRESSION)) {
            return Compression.NONE;
        }
        world.tookEffect(Variation.COMPRESSION);
        return CODECS.get(codecs.nextInt(CODECS.size()));
    }

    /// Puts one to three records into a batch, whose numbers follow each other.
    ///
    /// @return how many
    int fill(RecordBatchBuilder batch, Random chance) {
        var records = 1 + chance.nextInt(3);
        for (var i = 0; i < records; i++) {
            var number = values++;
            batch.append(number, key(chance), value(chance), List.of());
        }
        return records;
    }

    private byte @Nullable [] key(Random chance) {
        return cluster.plan.compacted()
                ? ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) (1 + values / RECORDS_OF_KEY + chance.nextInt(KEYS)))
                        .array()
                : null;
    }

    /// None deletes the key.
    private byte @Nullable [] value(Random chance) {
        return cluster.plan.compacted() && chance.nextInt(4) == 0 ? null : new byte[chance.nextInt(60)];
    }

    /// Appends a batch whose answer nobody waits for.
    void appendUnwatched(SimLife life, TopicPartition id, Random chance) {
        var builder = newBuilder();
        var records = fill(builder, chance);
        var bytes = new Batch(0, 0, records, builder.buildUnsealed()).stamped(Optional.empty());
        var deadlineNanos = (world.nowMicros() + 500_000) * 1000;
        life.partitions()
                .append(
                        id,
                        new AppendCommand(
                                Payload.of(bytes), records, Acks.ALL, Optional.empty(), deadlineNanos, _ -> {}));
    }

    /// The number of the next record.
    long nextValue() {
        return values;
    }

    /// Notes that a producer with a sequence sends these numbers to a partition.
    void sends(long producer, TopicPartition partition, long first, int records) {
        for (var value = first; value < first + records; value++) {
            idempotentValues(partition.partition()).put(value, producer);
        }
    }

    /// Which producer has sent a value.
    Map<Long, Long> idempotentValues(int partition) {
        return idempotentValues.computeIfAbsent(partition, _ -> new HashMap<>());
    }

    private final class Producer {
        final TopicPartition partition;
        final boolean idempotent;
        final Acks acks;
        final int inFlightMax;
        final WindowPort<Batch> window;
        /// Brokers give out far lower ids.
        final long id = 1_000_000_000L + producers.size();
        short epoch = -1;
        /// Whether a batch was given up in this epoch that may be missing in the log: then the next one may come
        /// too early.
        boolean mayHaveGap;
        boolean beginning;
        long newAtMicros;
        long againAtMicros;
        long servedAtMicros = -1;

        Producer(TopicPartition partition, boolean idempotent, Acks acks) {
            this.partition = partition;
            this.idempotent = idempotent;
            this.acks = acks;
            this.inFlightMax = idempotent ? cluster.plan.inFlightMax() : 1;
            this.window = idempotent
                    ? WindowPort.idempotent(inFlightMax, Batch::records)
                    : WindowPort.withoutNumbers(inFlightMax);
        }

        /// Unless it is served before that anyway.
        void serveIn(long micros) {
            var at = world.nowMicros() + micros;
            if (servedAtMicros <= world.nowMicros() || at < servedAtMicros) {
                servedAtMicros = at;
                world.after(micros, this::serve);
            }
        }

        /// Sends what may be sent, as the Java client does.
        private void serve() {
            if (window.needsProducer()) {
                begin();
                return;
            }
            for (var batch = next(); batch.isPresent(); batch = next()) {
                send(batch.get());
            }
        }

        private void begin() {
            if (!beginning) {
                beginning = true;
                world.after(2_000 + random.nextInt(50_000), () -> {
                    beginning = false;
                    epoch++;
                    mayHaveGap = false;
                    end(window.begin(id, epoch));
                    serve();
                });
            }
        }

        private Optional<Batch> next() {
            var again = window.again();
            if (again.isEmpty() && (stopped || !window.mayTakeNew())) {
                return Optional.empty();
            }
            var dueIn = (again.isPresent() ? againAtMicros : newAtMicros) - world.nowMicros();
            if (dueIn > 0) {
                serveIn(dueIn);
                return Optional.empty();
            }
            if (again.isPresent()) {
                window.resent(again.get());
                return again;
            }
            if (!window.isEmpty()) {
                world.count("several batches in flight");
            }
            var batch = newBatch();
            window.sent(batch);
            newAtMicros = world.nowMicros() + 5_000 + random.nextInt(cluster.plan.appendEveryMicros());
            world.after(cluster.plan.scaled(2_000_000 + random.nextInt(20_000_000)), () -> expire(batch));
            return Optional.of(batch);
        }

        private Batch newBatch() {
            var builder = newBuilder();
            var first = values;
            var records = fill(builder, random);
            if (idempotent) {
                sends(id, partition, first, records);
            }
            return new Batch(id, first, records, builder.buildUnsealed());
        }

        /// Once the clients are to come to rest they wait as long as it takes.
        private void expire(Batch batch) {
            if (!stopped && window.holds(batch)) {
                world.count("batch given up");
                end(window.expired(batch));
                serve();
            }
        }

        private void end(List<WindowPort.Ended<Batch>> ended) {
            for (var each : ended) {
                if (each.mayBeInLog()) {
                    mayHaveGap = true;
                } else {
                    world.count("batch surely not appended");
                    cluster.oracle.writers.notAppended(partition, each.batch());
                }
            }
        }

        private void send(Batch batch) {
            var attempt = ++batch.attempt;
            var bytes = batch.stamped(window.numbers(batch));
            var epochSent = epoch;
            var node = cluster.likelyLeader(partition, random);
            var answerIsLost = random.nextInt(30) == 0;
            world.after(
                    cluster.network.delay(),
                    () -> node.life()
                            .filter(SimLife::isOpen)
                            .ifPresent(life -> life.here(() -> append(life, batch, bytes, epochSent, outcome -> {
                                if (!answerIsLost) {
                                    world.after(cluster.network.delay(), () -> done(batch, attempt, outcome));
                                }
                            }))));
            world.after(
                    cluster.plan.scaled(500_000 + random.nextInt(1_500_000)),
                    () -> done(batch, attempt, Outcome.UNKNOWN));
        }

        private void append(SimLife life, Batch batch, ByteBuffer bytes, short epochSent, Consumer<Outcome> answer) {
            var deadline = (world.nowMicros() + 400_000 + random.nextInt(2_000_000)) * 1000;
            var command =
                    new AppendCommand(Payload.of(bytes), batch.records, acks, Optional.empty(), deadline, result -> {
                        if (life.isAlive()) {
                            answer.accept(judge(life, batch, epochSent, result));
                        }
                    });
            life.partitions().append(partition, command);
        }

        private Outcome judge(SimLife life, Batch batch, short epochSent, AppendResult result) {
            return switch (result) {
                case AppendResult.Appended appended -> {
                    world.tookEffect(idempotent ? Workload.IDEMPOTENT_WRITES : Workload.PLAIN_WRITES);
                    if (idempotent) {
                        cluster.oracle.writers.checkRememberedBatches(life, partition, id);
                    }
                    if (acks == Acks.ALL) {
                        cluster.oracle.writers.acknowledged(life, partition, batch, Optional.of(appended.baseOffset()));
                        cluster.defaults.acknowledged(life, batch, appended.acknowledgedBy());
                    }
                    yield Outcome.APPENDED;
                }
                case AppendResult.Repeated repeated -> {
                    world.count("repeated batch answered");
                    ClusterOracle.check(repeated.reused().isEmpty(), "P1: %s takes a retry for other records", life);
                    if (acks == Acks.ALL) {
                        cluster.oracle.writers.acknowledged(
                                life, partition, batch, repeated.first().map(AppendResult.First::baseOffset));
                    }
                    yield Outcome.APPENDED;
                }
                case AppendResult.NotAppended(var refusal) -> judge(life, batch, epochSent, refusal);
                case AppendResult.Unknown(var cause, var _) -> {
                    world.count("append with unknown outcome: " + cause);
                    yield Outcome.UNKNOWN;
                }
            };
        }

        private Outcome judge(SimLife life, Batch batch, short epochSent, AppendRefusal refusal) {
            world.count("append refused: " + refusal.getClass().getSimpleName());
            return switch (refusal) {
                case AppendRefusal.UnknownProducer _ -> {
                    var committed = cluster.oracle.committedEnd(partition);
                    ifItLeads(life, () -> cluster.oracle.writers.producerForgotten(life, partition, batch, committed));
                    yield Outcome.OUT_OF_SEQUENCE;
                }
                case AppendRefusal.NotLeader _,
                        AppendRefusal.NotEnoughReplicas _,
                        AppendRefusal.Overloaded _,
                        AppendRefusal.Paused _,
                        AppendRefusal.TimedOut _,
                        AppendRefusal.StorageFailed _,
                        AppendRefusal.ShuttingDown _ -> Outcome.REFUSED;
                case AppendRefusal.OutOfOrderSequence outOfOrder -> {
                    // Whoever waits for each answer has sent nothing that could be missing.
                    if (inFlightMax == 1 && !mayHaveGap && epochSent == epoch) {
                        ifItLeads(life, () -> cluster.oracle.writers.sequenceRefused(life, partition, outOfOrder));
                    }
                    yield Outcome.OUT_OF_SEQUENCE;
                }
                case AppendRefusal.ProducerFenced fenced -> {
                    // A copy that was late.
                    ClusterOracle.check(epochSent < epoch, "P1: %s says %s", life, fenced);
                    yield Outcome.UNKNOWN;
                }
                case AppendRefusal.UnexpectedOffset _,
                        AppendRefusal.ByBroker _,
                        AppendRefusal.Importing _,
                        AppendRefusal.Closed _,
                        AppendRefusal.Sealed _,
                        AppendRefusal.MorePartitions _,
                        AppendRefusal.NotImporting _,
                        AppendRefusal.OutsideTransaction _,
                        AppendRefusal.TransactionNotOpen _,
                        AppendRefusal.TransactionUnconfirmed _ ->
                    throw new ClusterOracle.Violation("P1: " + life + " says " + refusal);
            };
        }

        /// As a broker does before it tells a client: who does not lead any more may be wrong, and says nothing.
        private void ifItLeads(SimLife life, Runnable check) {
            if (life.view(partition).orElse(null) instanceof PartitionView.Leading leading) {
                var _ = life.partitions()
                        .confirmLeader(partition, leading.epoch(), Duration.ofSeconds(1))
                        .thenAccept(leads -> {
                            if (leads) {
                                check.run();
                            }
                        });
            }
        }

        private void done(Batch batch, int attempt, Outcome outcome) {
            if (attempt != batch.attempt) {
                return;
            }
            batch.attempt++;
            end(
                    switch (outcome) {
                        case APPENDED -> window.appended(batch);
                        case REFUSED -> window.refused(batch);
                        case OUT_OF_SEQUENCE -> window.outOfSequence(batch);
                        case UNKNOWN -> window.unknown(batch);
                    });
            if (outcome != Outcome.APPENDED) {
                againAtMicros = world.nowMicros() + 20_000 + random.nextInt(100_000);
            }
            serve();
        }
    }
}
