package io.weirlog.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.record.RecordFlags;
import io.weirlog.cli.record.RecordLines;
import io.weirlog.cli.record.StoredLines;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.Queues;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.config.Units;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "put",
        description = "Add jobs to a queue. Each JOB argument is one job. Without such arguments, the"
                + " command reads the jobs from standard input.")
final class QueuePutCommand extends NamedQueueCommand {
    private static final int REQUEST_BYTES_TARGET = 256 * 1024;
    private static final int REQUEST_JOBS_MAX = 2_000;

    @Mixin
    private final RecordFlags flags = new RecordFlags();

    @Parameters(index = "1..*", paramLabel = "JOB", description = "A job, in the format that --format selects.")
    private List<String> jobs = List.of();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Which of the queue's topics gets the jobs. The default is the queue's only topic or, if it"
                    + " has several, the topic with the same name as the queue.")
    private Optional<String> topic = Optional.empty();

    @Option(names = "--delay", paramLabel = "DURATION", description = "Hold the jobs back for this time, such as 10m.")
    private Optional<Duration> delay = Optional.empty();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Hold the jobs back until this time, such as 2026-01-31T12:00:00Z.")
    private Optional<Instant> due = Optional.empty();

    @Override
    public Integer call() throws CommandFailed {
        if (delay.isPresent() && due.isPresent()) {
            throw usageError("--delay and --at exclude each other");
        }
        flags.mistake().ifPresent(mistake -> {
            throw usageError(mistake);
        });
        try (var client = bootstrap.client()) {
            var target =
                    target(client.queues().describe(name).summary().topics().keySet());
            var batches = new Batches(client, new RecordLines(target, Optional.empty(), flags, streams()::report));
            try {
                batches.putAll();
            } catch (CommandFailed | IOException | WeirlogException | CompletionException e) {
                throw new CommandFailed(
                        ErrorLines.describe(e) + "; confirmed: " + Quantities.count(batches.confirmed, "job")
                                + batches.stored.suffix(),
                        e);
            }
            var when = delay.map(time -> ", due in " + Units.showDuration(time))
                    .or(() -> due.map(time -> ", due at " + time))
                    .orElse("");
            print(
                    () -> "put " + Quantities.count(batches.confirmed, "job") + " into " + target + when,
                    () -> Json.object("put", new JsonPrimitive(batches.confirmed)));
        }
        return ExitCode.OK;
    }

    private String target(Set<String> topics) throws CommandFailed {
        if (topics.isEmpty()) {
            throw new CommandFailed("queue " + name + " has no topic: add one with weirlog queue alter --topic");
        }
        var target = topic.orElse(topics.size() == 1 ? topics.iterator().next() : name);
        if (!topics.contains(target)) {
            throw new CommandFailed("--topic must name a topic of queue " + name + ": " + String.join(", ", topics));
        }
        return target;
    }

    /// Collects jobs into requests.
    private final class Batches {
        private final Queues queues;
        private final Producer producer;
        private final RecordLines records;
        private final List<ProducerRecord> batch = new ArrayList<>();
        private final List<StoredLines.Span> batchLines = new ArrayList<>();
        private final StoredLines stored = new StoredLines();
        private long batchBytes;
        private long lineNumber;
        private long confirmed;

        Batches(WeirlogClient client, RecordLines records) {
            this.queues = client.queues();
            this.producer = client.producer();
            this.records = records;
        }

        void putAll() throws IOException, CommandFailed {
            for (var job : jobs) {
                add(job.getBytes(UTF_8));
            }
            if (jobs.isEmpty()) {
                var lines = records.lines(flushingWhenIdle(streams().in()));
                for (var line = lines.next(); line.isPresent(); line = lines.next()) {
                    add(line.get());
                    lines.separatedBy(records.separator());
                }
            }
            records.end();
            flush();
        }

        /// Flushes the batch whenever the input is idle, so that jobs from a slow pipe do not wait for the next line.
        private InputStream flushingWhenIdle(InputStream input) {
            return new FilterInputStream(input) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    if (available() == 0) {
                        flush();
                    }
                    return super.read(bytes, offset, length);
                }
            };
        }

        private void add(byte[] line) throws CommandFailed {
            records.parse(line, ++lineNumber).ifPresent(record -> {
                if (batchBytes + line.length > REQUEST_BYTES_TARGET
                        || batch.size() == REQUEST_JOBS_MAX
                        || (!batch.isEmpty() && !batch.getFirst().partition().equals(record.partition()))) {
                    flush();
                }
                batch.add(record);
                batchLines.add(records.parsed());
                batchBytes += line.length;
            });
        }

        private void flush() {
            if (due.isPresent() || delay.isPresent()) {
                putDelayed();
            } else {
                send();
            }
            batch.clear();
            batchLines.clear();
            batchBytes = 0;
        }

        private void putDelayed() {
            try {
                due.ifPresentOrElse(time -> queues.put(batch, time), () -> queues.put(batch, delay.orElseThrow()));
            } catch (WeirlogException e) {
                batchLines.forEach(stored::failed);
                throw e;
            }
            batchLines.forEach(stored::stored);
            confirmed += batch.size();
        }

        /// An idempotent producer needs no transaction to write each job once, so no marker takes an offset.
        private void send() {
            var sent = batch.stream().map(producer::send).toList();
            // The jobs after a failed one may be stored, so all are counted before the first failure is thrown.
            for (int i = 0; i < sent.size(); i++) {
                if (sent.get(i).handle((_, failure) -> failure == null).join()) {
                    stored.stored(batchLines.get(i));
                    confirmed++;
                } else {
                    stored.failed(batchLines.get(i));
                }
            }
            sent.forEach(CompletableFuture::join);
        }
    }
}
