package io.weirlog.deploy.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Strings;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.History;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.chaos.judge.Entry;
import io.weirlog.deploy.chaos.judge.Value;
import io.weirlog.v1.AppendOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Writes to all partitions in turn at a steady rate, with `acks=all`, and keeps the [History]. A record's latency
/// counts from the moment at which it was due, so records that wait behind a slow one count as slow too.
public final class SteadyLoad implements AutoCloseable {
    static final int PER_SECOND = 200;
    private static final int VALUE_CHARS = 1_024;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    final History history;

    private final String topic;
    private final int partitions;
    private final Writer writer;
    private final LoadThreads threads = new LoadThreads();
    private final AtomicLong acknowledged = new AtomicLong();
    private final Queue<String> unknown = new ConcurrentLinkedQueue<>();
    private final BlockingQueue<Long> latenciesNanos = new LinkedBlockingQueue<>();

    /// @param valueCharsMin shorter values are padded with spaces
    record Writer(Supplier<WeirlogClient.Builder> clients, ProducerOptions options, int perSecond, int valueCharsMin) {}

    public SteadyLoad(String topic, int partitions, List<String> addresses) {
        this(topic, partitions, addresses, PER_SECOND);
    }

    SteadyLoad(String topic, int partitions, List<String> addresses, int perSecond) {
        this(topic, partitions, impatientWriter(addresses, perSecond));
    }

    SteadyLoad(String topic, int partitions, Writer writer) {
        this.history = new History(topic);
        this.topic = topic;
        this.partitions = partitions;
        this.writer = writer;
    }

    private static Writer impatientWriter(List<String> addresses, int perSecond) {
        var options = ProducerOptions.builder().linger(Duration.ZERO).requestTimeout(REQUEST_TIMEOUT);
        return new Writer(
                () -> WeirlogClient.builder().bootstrap(addresses).requestTimeout(REQUEST_TIMEOUT),
                options.build(),
                perSecond,
                VALUE_CHARS);
    }

    public void start() {
        threads.start("load", this::write);
    }

    /// Adds a reader of each partition from its beginning, whose records go into the history.
    void follow() {
        IntStream.range(0, partitions).forEach(one -> threads.start("reader-" + one, () -> read(one)));
    }

    /// Waits until this many more writes are acknowledged. Each has its own deadline, so any number can be awaited.
    void awaitWrites(long count) {
        long target = acknowledged.get() + count;
        while (acknowledged.get() < target) {
            long before = acknowledged.get();
            threads.await("a write is acknowledged", () -> acknowledged.get() > before);
        }
        threads.assertNoFailure();
    }

    private void write() {
        try (var client = writer.clients().get().build();
                var producer = client.producer(writer.options())) {
            long periodNanos = TimeUnit.SECONDS.toNanos(1) / writer.perSecond();
            long dueNanos = System.nanoTime();
            for (long number = 0; threads.goesOnAfter(Duration.ofNanos(dueNanos - System.nanoTime())); number++) {
                send(producer, number, dueNanos);
                dueNanos += periodNanos;
            }
        }
    }

    private void send(Producer producer, long number, long dueNanos) {
        var send = history.invoke((int) (number % partitions), Value.of(History.WRITER, number));
        var record = ProducerRecord.of(topic, Strings.padEnd(send.value(), writer.valueCharsMin(), ' '));
        var _ = producer.send(record.toPartition(send.partition())).whenComplete((answer, failure) -> {
            if (failure == null) {
                latenciesNanos.add(System.nanoTime() - dueNanos);
                history.acknowledge(send, answer.offset());
                acknowledged.incrementAndGet();
            } else {
                failed(send, failure);
            }
        });
    }

    /// A broken connection can leave a record's outcome unknown. Each test decides whether it allows that.
    private void failed(Entry.SendInvoked send, Throwable failure) {
        var cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof WeirlogException problem
                && problem.outcome().equals(Optional.of(AppendOutcome.APPEND_OUTCOME_UNKNOWN))) {
            history.add(new Entry.SendUnknown(send.process(), send.send()));
            unknown.add(send.value() + ": " + problem);
        } else {
            threads.fail(failure);
        }
    }

    private void read(int partition) {
        var reader = "reader-" + partition;
        history.add(new Entry.Positioned(reader, partition, 0));
        for (var next = 0L; threads.goesOnAfter(Duration.ofMillis(100)); ) {
            var options = ConsumerOptions.builder().partition(topic, partition, StartAt.offset(next));
            try (var client = writer.clients().get().build();
                    var consumer = client.consumer(options.build())) {
                while (threads.goesOn()) {
                    for (var record : consumer.poll(Duration.ofMillis(200))) {
                        history.add(new Entry.Polled(reader, partition, record.offset(), value(record)));
                        next = record.offset() + 1;
                    }
                }
            } catch (WeirlogException e) {
                // A new client continues at the same offset.
            }
        }
    }

    private static String value(ConsumerRecord record) {
        return record.valueText().orElse("").strip();
    }

    /// Returns the records that may or may not be in the log, with the causes.
    List<String> unknown() {
        return List.copyOf(unknown);
    }

    /// Returns the latencies of the records that were acknowledged since the last call.
    List<Long> takeLatencies() {
        var taken = new ArrayList<Long>();
        latenciesNanos.drainTo(taken);
        return taken;
    }

    /// Ends the load, of which no record may have been refused. Returns the acknowledged values by their offsets.
    public Map<PartitionRef, Map<Long, String>> finish() {
        threads.finish();
        return history.acknowledged();
    }

    /// Judges the history of the finished load.
    ///
    /// @param stored the topic's records, without those that it had before the load
    void assertStored(List<ConsumerRecord> stored, int acksMin) {
        assertEquals(partitions, history.ends().size(), "partitions that were written to");
        stored.forEach(record -> history.add(new Entry.FinalRead(record.partition(), record.offset(), value(record))));
        history.assertSound(acksMin);
    }

    @Override
    public void close() {
        threads.close();
    }
}
