package io.weirlog.cli.bench;

import io.weirlog.cli.record.ProducerFlags;
import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.BootstrapOption;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Interruption;
import io.weirlog.cli.support.LiveLine;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "end-to-end",
        description =
                "Write records at a fixed rate, 1000 per second by default, and measure the latency from producer to"
                        + " consumer.")
public final class BenchEndToEndCommand extends BaseCommand {
    private static final int RATE_DEFAULT = 1_000;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long REACH_SECONDS_MAX = 30;
    private static final Duration REST_MAX = Duration.ofSeconds(10);

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption();

    @Mixin
    private final BenchFlags load = new BenchFlags();

    @Mixin
    private final ProducerFlags flags = new ProducerFlags();

    @Mixin
    private final BenchReport report = new BenchReport();

    /// The count and latencies of this run's consumed records.
    private static final class Received {
        private final Latencies latencies = new Latencies();
        private long records;
    }

    @Override
    public Integer call() throws IOException, CommandFailed {
        var rate = load.rateOr(RATE_DEFAULT);
        var values = new Values(load.recordBytes(), ThreadLocalRandom.current().nextLong());
        try (var interruption = new Interruption(streams().out());
                var client = bootstrap.client();
                var topic = new BenchTopic(client, load, streams().err());
                var producer = client.producer(flags.options());
                var consumer = client.consumer(ConsumerOptions.builder()
                        .start(StartAt.latest())
                        .topic(topic.name())
                        .build());
                var live = new LiveLine(streams())) {
            awaitEnd(consumer);
            // The warm-up counts from the first record, because the writer's thread may start late.
            var firstDueNanos = new CompletableFuture<Long>();
            var writing = CompletableFuture.supplyAsync(
                    () -> new BenchWriter(producer, interruption)
                            .write(
                                    OptionalInt.of(rate),
                                    load.warmUp().plus(load.duration()),
                                    due -> {
                                        firstDueNanos.complete(due);
                                        return ProducerRecord.of(topic.name(), values.stamped(due));
                                    },
                                    (_, _) -> {},
                                    live),
                    task -> Thread.ofPlatform().daemon().name("bench-writer").start(task));
            var received = read(consumer, values, firstDueNanos, writing);
            var result = writing.join();
            live.clear();
            var measured = received.latencies.total();
            report.print(
                    streams(),
                    new BenchReport.Result(
                            topic.name(),
                            topic.setup(load.recordBytes(), flags.options()),
                            measured.getTotalCount(),
                            measured.getTotalCount() * load.recordBytes(),
                            result.took().minus(load.warmUp()),
                            measured));
            result.requireSuccess();
            if (!interruption.isRequested()) {
                result.requireRate(rate, load.warmUp().plus(load.duration()));
            }
            if (received.records < result.tally().acknowledged()) {
                throw new CommandFailed("only " + Quantities.number(received.records) + " of "
                        + Quantities.count(result.tally().acknowledged(), "acknowledged record") + " could be read");
            }
        }
        return ExitCode.OK;
    }

    /// Waits until the consumer has reached the log end, so that it receives all later records.
    private static void awaitEnd(Consumer consumer) throws CommandFailed {
        var deadlineNanos =
                System.nanoTime() + Duration.ofSeconds(REACH_SECONDS_MAX).toNanos();
        while (!consumer.caughtUp()) {
            consumer.poll(POLL);
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw new CommandFailed("the topic could not be read within " + REACH_SECONDS_MAX + " s");
            }
        }
    }

    /// Reads until all acknowledged records have arrived, or records stop arriving.
    ///
    /// @param firstDueNanos complete before the first record of this run is sent
    private Received read(
            Consumer consumer,
            Values values,
            CompletableFuture<Long> firstDueNanos,
            CompletableFuture<BenchWriter.Result> writing) {
        var warmUpNanos = load.warmUp().toNanos();
        var received = new Received();
        var lastNanos = System.nanoTime();
        while (true) {
            var records = consumer.poll(POLL);
            var nowNanos = System.nanoTime();
            for (var record : records) {
                var value = record.value();
                var due = value == null ? OptionalLong.empty() : values.dueNanos(value);
                if (due.isPresent()) {
                    received.records++;
                    if (due.getAsLong() - firstDueNanos.join() >= warmUpNanos) {
                        received.latencies.add(nowNanos - due.getAsLong());
                    }
                }
            }
            lastNanos = records.isEmpty() ? lastNanos : nowNanos;
            if (writing.isDone()
                    && (writing.isCompletedExceptionally()
                            || received.records >= writing.join().tally().acknowledged()
                            || nowNanos - lastNanos > REST_MAX.toNanos())) {
                return received;
            }
        }
    }
}
