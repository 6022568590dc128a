package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// A program that was started: its output line by line, and its end. Closing it kills it.
public final class Run implements AutoCloseable {
    private static final long DEADLINE_SECONDS = 120;

    private final String name;
    private final Process process;
    private final List<String> lines = new ArrayList<>();
    private final Thread reader;
    private Consumer<String> listener = _ -> {};
    private boolean outputEnded;

    private Run(String name, Process process) {
        this.name = name;
        this.process = process;
        this.reader = Thread.ofPlatform().daemon().start(this::read);
    }

    /// Runs the launcher as it stands in the repository, on the build that the tests belong to.
    public static Run weirlog(String... arguments) {
        return of(weirlogBuilder(arguments));
    }

    public static ProcessBuilder weirlogBuilder(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Repository.ROOT.resolve("weirlog").toString());
        command.addAll(Arrays.asList(arguments));
        return withWeirlog(new ProcessBuilder(command));
    }

    /// @param settings `key=value`; a later one overrides an earlier one
    public static ProcessBuilder serverBuilder(List<String> settings) {
        var builder = weirlogBuilder("server");
        settings.forEach(setting -> builder.command().addAll(List.of("-c", setting)));
        return builder;
    }

    /// What it starts runs what was built here, and no two of them want the same port for watchers. It ends before the
    /// second compiler pays off, which would take half of its processor time.
    static ProcessBuilder withWeirlog(ProcessBuilder builder) {
        builder.environment()
                .put(
                        "WEIRLOG_HOME",
                        Repository.ROOT.resolve("deploy/target/weirlog").toString());
        builder.environment().put("WEIRLOG_TRAIN", "off"); // .ci/pool trains before the tests.
        builder.environment().put("WEIRLOG_HTTP_PORT", "0");
        builder.environment().put("WEIRLOG_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        return builder;
    }

    /// Standard error goes where standard output goes: into the lines.
    public static Run of(ProcessBuilder builder) {
        try {
            return new Run(
                    String.join(" ", builder.command()),
                    builder.redirectErrorStream(true).start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A shell command in the repository's root.
    public static Run shell(String command, Path folder) {
        return of(withWeirlog(new ProcessBuilder("sh", "-c", command).directory(folder.toFile())));
    }

    private void read() {
        try (var output = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (var line = output.readLine(); line != null; line = output.readLine()) {
                synchronized (lines) {
                    lines.add(line);
                    listener.accept(line);
                    lines.notifyAll();
                }
            }
        } catch (IOException e) {
            synchronized (lines) {
                lines.add("(the output broke off: " + e.getMessage() + ")");
            }
        } finally {
            synchronized (lines) {
                outputEnded = true;
                lines.notifyAll();
            }
        }
    }

    /// Gives the program its input and closes it.
    public Run input(String text) {
        try (var input = process.outputWriter(StandardCharsets.UTF_8)) {
            input.write(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /// Gives the program a line, and leaves its input open.
    public void send(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Passes on the lines so far, and each later one as it arrives.
    public Run forEachLine(Consumer<String> action) {
        synchronized (lines) {
            lines.forEach(action);
            listener = action;
        }
        return this;
    }

    /// Waits for a line.
    public String line(Predicate<String> condition) throws InterruptedException {
        return line(condition, DEADLINE_SECONDS);
    }

    /// The same for a line that may take longer.
    public String line(Predicate<String> condition, long seconds) throws InterruptedException {
        var deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        synchronized (lines) {
            for (var seen = 0; ; ) {
                for (; seen < lines.size(); seen++) {
                    if (condition.test(lines.get(seen))) {
                        return lines.get(seen);
                    }
                }
                awaitOutput(deadline, name + ": no such line among");
            }
        }
    }

    /// Waits until a node serves, and returns the addresses that it has printed.
    public String awaitReady() throws InterruptedException {
        return line(line -> line.startsWith("ready ")).substring("ready ".length());
    }

    /// Waits until at least so many lines are there.
    public void lineCount(int count) throws InterruptedException {
        var deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
        synchronized (lines) {
            while (lines.size() < count) {
                awaitOutput(deadline, name + ": too few lines:");
            }
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public List<String> lines() {
        synchronized (lines) {
            return List.copyOf(lines);
        }
    }

    public String output() {
        return String.join("\n", lines());
    }

    /// Waits for the end and returns the exit code.
    public int exitCode() throws InterruptedException {
        return exitCode(DEADLINE_SECONDS);
    }

    /// The same for a program that may take longer.
    public int exitCode(long seconds) throws InterruptedException {
        if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
            throw new AssertionError(name + " does not end:\n" + output(), new TimeoutException());
        }
        reader.join(TimeUnit.SECONDS.toMillis(DEADLINE_SECONDS));
        return process.exitValue();
    }

    /// Waits for a successful end and returns the output.
    public List<String> success() throws InterruptedException {
        return success(DEADLINE_SECONDS);
    }

    /// The same for a program that may take longer.
    public List<String> success(long seconds) throws InterruptedException {
        assertEquals(0, exitCode(seconds), () -> name + " failed:\n" + output());
        return lines();
    }

    public long pid() {
        return process.pid();
    }

    @SuppressWarnings("WaitNotInLoop") // The callers loop.
    private void awaitOutput(long deadlineNanos, String failure) throws InterruptedException {
        var left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        if (outputEnded || left <= 0) {
            throw new AssertionError(failure + "\n" + output(), outputEnded ? null : new TimeoutException());
        }
        lines.wait(left);
    }

    /// kill -9.
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        assertTrue(process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS), name + " survives its killing");
    }

    /// kill -9, also for the programs that it has started: itself first, so that it cannot notice.
    public void killWithChildren() throws InterruptedException {
        var children = process.descendants().toList();
        kill();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    /// SIGSTOP: the program stands still and does not know it.
    public void pause() throws InterruptedException {
        signal("-STOP");
    }

    /// SIGCONT.
    public void resume() throws InterruptedException {
        signal("-CONT");
    }

    private void signal(String signal) throws InterruptedException {
        try (var kill = of(new ProcessBuilder("kill", signal, Long.toString(pid())))) {
            kill.success();
        }
    }

    /// SIGTERM. What the program says after it is read too, which a process that is destroyed would take from us.
    public void terminate() {
        process.toHandle().destroy();
    }

    /// Sends SIGTERM, waits for the end and returns the exit code.
    public int stop() throws InterruptedException {
        terminate();
        return exitCode();
    }

    /// Kills also what the program has started: a shell's death does not end the node that it runs.
    @Override
    public void close() {
        var children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
