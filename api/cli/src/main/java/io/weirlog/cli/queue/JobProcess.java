package io.weirlog.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.Job;
import io.weirlog.server.request.TraceContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The process of one job. The job reaches it on standard input and in the environment, never in the command line.
final class JobProcess implements AutoCloseable {
    private static final int KEY_CHARACTERS_MAX = 4_096;
    private static final int BUFFER_BYTES = 8 * 1024;
    private static final int ERROR_TAIL_CHARACTERS = 1_024;
    private static final long TERMINATE_SECONDS_MAX = 2;

    /// Bounds the wait for output, because a child that the command has left behind may keep its pipes open.
    private static final Duration OUTPUT_WAIT = Duration.ofSeconds(1);

    private final Process process;
    private final Streams streams;
    private final List<Thread> readers;
    private final AtomicInteger writing = new AtomicInteger();
    private final AtomicReference<String> errorTail = new AtomicReference<>("");
    private volatile @Nullable Throwable pipeFailure;

    JobProcess(ProcessBuilder builder, Orphans orphans, Job job, Streams streams) throws IOException {
        restoreLocale(builder.environment());
        describe(job, builder.environment());
        this.streams = streams;
        this.process = orphans.start(builder);
        var threads = Thread.ofPlatform()
                .daemon()
                .name("weirlog-job-pipe")
                .uncaughtExceptionHandler((_, e) -> pipeFailure = e);
        threads.start(() -> feed(Objects.requireNonNullElse(job.record().value(), new byte[0])));
        this.readers = List.of(
                threads.start(() -> copy(process.getInputStream(), streams.out(), false)),
                threads.start(() -> copy(process.getErrorStream(), streams.err(), true)));
    }

    /// The launcher replaces the locale for the JVM's sake, and saves the caller's if there is one.
    private static void restoreLocale(Map<String, String> environment) {
        for (var variable : List.of("LC_ALL", "LANGUAGE")) {
            var saved = environment.remove("_WEIRLOG_" + variable);
            if (saved != null) {
                environment.compute(variable, (_, _) -> saved.isEmpty() ? null : saved);
            }
        }
    }

    private static void describe(Job job, Map<String, String> environment) {
        var record = job.record();
        environment.put("WEIRLOG_JOB_QUEUE", job.queue());
        environment.put("WEIRLOG_JOB_TOPIC", record.topic());
        environment.put("WEIRLOG_JOB_PARTITION", Integer.toString(record.partition()));
        environment.put("WEIRLOG_JOB_OFFSET", Long.toString(record.offset()));
        environment.put("WEIRLOG_JOB_ATTEMPT", Integer.toString(job.attempt()));
        environment.remove("WEIRLOG_JOB_KEY");
        record.keyText()
                .filter(key -> key.length() <= KEY_CHARACTERS_MAX
                        && key.indexOf('\0') < 0
                        && Arrays.equals(key.getBytes(UTF_8), record.key()))
                .ifPresent(key -> environment.put("WEIRLOG_JOB_KEY", key));
        // The worker's own trace would otherwise collect all jobs that have none.
        environment.keySet().removeAll(List.of("TRACEPARENT", "TRACESTATE"));
        TraceContext.of(lastHeader(job, "traceparent"), lastHeader(job, "tracestate"))
                .ifPresent(trace -> {
                    environment.put("TRACEPARENT", trace.parent());
                    if (!trace.state().isEmpty()) {
                        environment.put("TRACESTATE", trace.state());
                    }
                });
    }

    private static @Nullable String lastHeader(Job job, String key) {
        return job.record().headers().reversed().stream()
                .filter(header -> header.key().equals(key))
                .findFirst()
                .flatMap(header -> Optional.ofNullable(header.value()))
                .map(value -> new String(value, UTF_8))
                .orElse(null);
    }

    private void feed(byte[] value) {
        try (var input = process.getOutputStream()) {
            input.write(value);
        } catch (IOException e) {
            // A command need not read its input.
        }
    }

    private void copy(InputStream from, PrintStream to, boolean isError) {
        try (from) {
            var buffer = new byte[BUFFER_BYTES];
            for (var count = from.read(buffer); count >= 0; count = from.read(buffer)) {
                writing.incrementAndGet();
                to.write(buffer, 0, count);
                to.flush();
                writing.decrementAndGet();
                if (isError) {
                    var tail = errorTail.get() + new String(buffer, 0, count, UTF_8);
                    errorTail.set(tail.substring(Math.max(0, tail.length() - ERROR_TAIL_CHARACTERS)));
                }
            }
        } catch (IOException e) {
            // The command was killed.
        }
    }

    /// Returns the exit code; empty if the time is up.
    ///
    /// @throws IOException if the command's input or output was lost
    OptionalInt await(Duration timeout) throws InterruptedException, IOException {
        if (!process.waitFor(timeout)) {
            return OptionalInt.empty();
        }
        for (var reader : readers) {
            boolean ended;
            do {
                ended = reader.join(OUTPUT_WAIT);
            } while (!ended && writing.get() > 0 && pipeFailure == null);
        }
        var failure = pipeFailure;
        if (failure != null) {
            throw new IOException(ErrorLines.describe(failure), failure);
        }
        if (streams.out().checkError()) {
            throw new IOException("the command's output cannot be written; its job stays in the queue");
        }
        return OptionalInt.of(process.exitValue());
    }

    /// Returns the last line of standard error; empty if there was none.
    String lastError() {
        var tail = String.valueOf(errorTail.get()).strip();
        return tail.substring(tail.lastIndexOf('\n') + 1);
    }

    /// Terminates a command that still runs, with its descendants, and kills them if that does not help.
    @Override
    public void close() {
        if (process.isAlive()) {
            var family = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                    .toList();
            family.forEach(ProcessHandle::destroy);
            var _ = process.onExit()
                    .completeOnTimeout(process, TERMINATE_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
            Stream.concat(family.stream(), process.descendants()).toList().forEach(ProcessHandle::destroyForcibly);
        }
    }
}
