package io.weirlog.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// The process of one contender in one language.
///
/// Its arguments are `LIBRARY ADDRESSES RECORD_BYTES CHECKOUT AUTHORITY`, of which the last is empty without TLS. It
/// prints `ready`, and then answers each line `ACTION NAME COUNT PARAMETER` with the numbers of an [Answer]. Each
/// action has new connections, and does something before its clock starts, so connecting does not count.
///
/// | Action | What it does `COUNT` times |
/// |---|---|
/// | `write` | sends a record without waiting, with one of `PARAMETER` keys; it flushes at the end |
/// | `send`, `put`, `write_id`, `put_id` | makes one call, and waits for its answer |
/// | `read` | reads a record as a member of a group |
/// | `work` | handles a job, with `PARAMETER` handlers |
/// | `deliver` | puts a job with a delay of `PARAMETER` seconds after a pause, and notes how late a worker gets it |
final class LibraryProgram implements AutoCloseable {
    private static final long ANSWER_SECONDS_MAX = 120;

    private final String name;
    private final Process process;

    /// @param cpuSeconds the client's processor time
    /// @param medianSeconds the median of single calls or deliveries
    record Answer(double seconds, OptionalDouble cpuSeconds, OptionalDouble medianSeconds) {}

    /// @param name says in messages which contender this is
    LibraryProgram(String name, List<String> command) throws Exception {
        this.name = name;
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        var first = nextLine();
        if (!first.equals("ready")) {
            throw new IOException(name + " began with: " + first);
        }
    }

    Answer ask(LibraryJob job, String topic, int count) throws Exception {
        var action = job.action().name().toLowerCase(Locale.ROOT);
        process.outputWriter(UTF_8)
                .append(action + " " + topic + " " + count + " " + job.parameter() + "\n")
                .flush();
        var numbers = Arrays.stream(nextLine().split(" ", -1))
                .mapToDouble(Double::parseDouble)
                .toArray();
        return new Answer(
                numbers[0],
                OptionalDouble.of(numbers[1]),
                Arrays.stream(numbers).skip(2).findFirst());
    }

    private String nextLine() throws Exception {
        var line = new FutureTask<>(
                () -> Optional.ofNullable(process.inputReader(UTF_8).readLine()));
        Thread.ofPlatform().daemon().start(line);
        return line.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .orElseThrow(() -> new IOException(
                        name + " has ended: install what bench/README.md lists, or leave it out with --without"));
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
