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
    /// Linux divides the processors by sessions, so the threads of one worker cannot delay those of the others for
    /// long.
    private static final Path SETSID = Path.of("/usr/bin/setsid");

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
        if (Files.isExecutable(SETSID)) {
            command.addFirst(SETSID.toString());
        }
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
            kill(process.toHandle());
            return Result.failure(test, "still running after " + deadline.toSeconds() + " s");
        }
        return result.orElseGet(() -> Result.failure(test, "its JVM has ended"));
    }

    /// Stops the worker, and the processes that tests have left behind. Returns whether it ended in order.
    boolean stop() throws InterruptedException {
        try {
            process.getOutputStream().close();
            return process.waitFor(STOP_MAX) && process.exitValue() == 0;
        } catch (IOException _) {
            return false;
        } finally {
            kill(process.toHandle());
        }
    }

    /// Kills the worker's process group. That includes orphans, and spares the keeper of a Kubernetes node, which
    /// has to clean up. macOS has no `setsid`.
    static void kill(ProcessHandle worker) {
        if (!Files.isExecutable(SETSID)) {
            worker.descendants().forEach(ProcessHandle::destroyForcibly);
        }
        worker.destroyForcibly();
        try {
            new ProcessBuilder("sh", "-c", "kill -9 -" + worker.pid())
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            System.err.println("processes of the group " + worker.pid() + " may be left: " + e);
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
