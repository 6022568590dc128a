package io.weirlog.pool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// The pool's handle of a [Worker].
final class WorkerProcess {
    private static final Duration STOP_MAX = Duration.ofMinutes(2);

    private final String module;
    private final Process process;
    private final Thread reader = Thread.ofPlatform().daemon().unstarted(this::read);
    /// An empty element means that the output has ended.
    private final BlockingQueue<Optional<Result>> results = new LinkedBlockingQueue<>();
    /// The file of the latest class. Shared nodes also log between classes, and would block on a full pipe.
    private Writer output = Writer.nullWriter();

    WorkerProcess(Path root, String module, List<String> properties) throws IOException {
        this.module = module;
        var command = new ArrayList<>(List.of(root.resolve(".ci/junit").toString(), module));
        command.addAll(properties);
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    Result run(TestClass test, Tier tier, Path file, Duration deadline) throws IOException, InterruptedException {
        redirect(Files.newBufferedWriter(file, CREATE, APPEND));
        if (reader.getState() == Thread.State.NEW) {
            reader.start();
        }
        process.outputWriter(UTF_8)
                .append(tier + " " + test.name() + " " + test.methods() + "\n")
                .flush();
        var result = results.poll(deadline.toMillis(), TimeUnit.MILLISECONDS);
        if (result == null) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            return Result.failure(test, "still running after " + deadline.toSeconds() + " s");
        }
        return result.orElseGet(() -> Result.failure(test, "its JVM has ended"));
    }

    /// Stops the worker, and the processes that tests have left behind. Returns whether it ended in order.
    boolean stop() throws InterruptedException {
        var descendants = process.descendants().toList();
        try {
            process.getOutputStream().close();
            return process.waitFor(STOP_MAX) && process.exitValue() == 0;
        } catch (IOException _) {
            return false;
        } finally {
            descendants.forEach(ProcessHandle::destroyForcibly);
            process.toHandle().destroyForcibly();
        }
    }

    private void read() {
        try (var lines = process.inputReader(UTF_8)) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                write(line);
                if (line.startsWith(Worker.RESULT)) {
                    results.add(Optional.of(Result.parse(line.substring(Worker.RESULT.length()))));
                }
            }
            redirect(Writer.nullWriter());
        } catch (IOException e) {
            System.err.println("the output of a test of " + module + " is incomplete: " + e);
        } finally {
            results.add(Optional.empty());
        }
    }

    private synchronized void write(String line) throws IOException {
        output.append(line).append('\n').flush();
    }

    private synchronized void redirect(Writer next) throws IOException {
        output.close();
        output = next;
    }
}
