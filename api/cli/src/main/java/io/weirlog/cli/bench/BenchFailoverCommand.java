package io.weirlog.cli.bench;

import com.google.gson.JsonObject;
import io.weirlog.cli.record.ProducerFlags;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Interruption;
import io.weirlog.cli.support.LiveLine;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Acknowledgement;
import io.weirlog.client.ProducerRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "failover",
        description = "Write to all partitions at a fixed rate, 1000 records per second by default, and report"
                + " pauses in acknowledgements. While the command runs, stop, kill or isolate brokers"
                + " yourself to cause a failover.")
final class BenchFailoverCommand extends ClientCommand {
    private static final int RATE_DEFAULT = 1_000;
    private static final int RECORD_BYTES_DEFAULT = 100;
    private static final long NOTICED_MILLIS_MIN = 200;

    private static final Columns<Pauses.Pause> PAUSES = new Columns<Pauses.Pause>()
            .column("PARTITION", "partition", Pauses.Pause::partition)
            .column("LONGEST PAUSE MS", "pause_millis", BenchFailoverCommand::millis, Quantities::number)
            .column("FROM", "from", BenchFailoverCommand::time);

    @Mixin
    private final BenchFlags load = new BenchFlags();

    @Mixin
    private final ProducerFlags flags = new ProducerFlags();

    @Override
    public Integer call() throws CommandFailed {
        var rate = OptionalInt.of(load.rateOr(RATE_DEFAULT));
        var values = new Values(
                load.recordBytesOr(RECORD_BYTES_DEFAULT),
                ThreadLocalRandom.current().nextLong());
        try (var interruption = new Interruption(streams().out());
                var client = bootstrap.client();
                var topic = new BenchTopic(client, load, streams().err());
                var producer = client.producer(flags.options())) {
            var writer = new BenchWriter(producer, interruption);
            var next = new AtomicInteger();
            BenchWriter.Result result;
            Pauses pauses;
            try (var live = new LiveLine(streams())) {
                writer.write(rate, load.warmUp(), _ -> record(topic, values, next), (_, _) -> {}, live)
                        .requireSuccess();
                pauses = new Pauses(
                        topic.partitions(), System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(NOTICED_MILLIS_MIN));
                result = writer.write(
                        rate,
                        load.duration(),
                        _ -> record(topic, values, next),
                        (acknowledgement, nowNanos) -> acknowledged(pauses, acknowledgement, nowNanos),
                        live);
            }
            var longest = pauses.longest(System.nanoTime());
            var setup = topic.setup(load.recordBytesOr(RECORD_BYTES_DEFAULT), flags.options());
            print(() -> setup.line() + PAUSES.table(longest), () -> json(setup, result, longest));
            result.requireSuccess();
        }
        return ExitCode.OK;
    }

    private static ProducerRecord record(BenchTopic topic, Values values, AtomicInteger next) {
        return ProducerRecord.of(topic.name(), values.next())
                .toPartition(Math.floorMod(next.getAndIncrement(), topic.partitions()));
    }

    private void acknowledged(Pauses pauses, Acknowledgement acknowledgement, long nowNanos) {
        pauses.acknowledged(acknowledgement.partition(), nowNanos)
                .ifPresent(pause -> print(
                        () -> "partition " + pause.partition() + ": nothing acknowledged for "
                                + Quantities.number(millis(pause)) + " ms, from " + time(pause) + " on",
                        () -> PAUSES.object(pause)));
        streams().out().flush();
    }

    private static long millis(Pauses.Pause pause) {
        return TimeUnit.NANOSECONDS.toMillis(pause.nanos());
    }

    private static Instant time(Pauses.Pause pause) {
        return Instant.now()
                .minus(Duration.ofNanos(System.nanoTime() - pause.beganNanos()))
                .truncatedTo(ChronoUnit.MILLIS);
    }

    private static JsonObject json(BenchSetup setup, BenchWriter.Result result, List<Pauses.Pause> longest) {
        var json = new JsonObject();
        json.addProperty("topic", setup.topic().name());
        json.add("setup", setup.json());
        json.addProperty("records", result.tally().acknowledged());
        json.add("longest_pauses", PAUSES.array(longest));
        return json;
    }
}
