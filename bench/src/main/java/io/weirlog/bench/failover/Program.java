package io.weirlog.bench.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.bench.cluster.ClusterFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/// A process with clients of one library. Its arguments are the addresses, the name of its topic, a role, and the
/// folder of `cluster init`.
///
/// - With `all` it runs a writer, a reader, a member of a group, a worker and a loop of transactions. It sends
///   two records a second. For a second after each line of its input it sends and commits twelve times a second.
/// - With `member` it runs only a further member, from the first line of its input until the input ends.
///
/// It prints `ready` once it is loaded, `KIND KEY SENT` for each success, and `error TEXT` for each failure. `SENT` is
/// the time of the send in milliseconds. A writer's value is that time, a space, and 4 kB of random text.
/// A program ends with its input.
final class Program implements AutoCloseable {
    private static final long ANSWER_SECONDS_MAX = 120;

    private static final Pattern SUCCESS = Pattern.compile("([a-z]+) (\\S+) ([0-9]+)");

    private final Library library;
    private final Process process;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final Map<String, Long> firstMillis = new ConcurrentHashMap<>();

    Program(Library library, String addresses, ClusterFolder cluster, String role, Waits waits) throws IOException {
        this.library = library;
        var command = new ArrayList<>(library.command());
        command.addAll(List.of(addresses, library.topic(), role, cluster.path().toString()));
        var root = Path.of(System.getProperty("weirlog.launcher", "weirlog")).resolveSibling(".");
        process = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // After an interrupt, a program would bury the tables under the errors of its clients.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        Thread.ofPlatform().daemon().start(() -> listen(waits));
    }

    private void listen(Waits waits) {
        try (var output = process.inputReader()) {
            for (var line = output.readLine(); line != null; line = output.readLine()) {
                var success = SUCCESS.matcher(line);
                if (line.equals("ready")) {
                    ready.complete(true);
                } else if (line.startsWith("error ")) {
                    System.err.println(library.topic() + ": " + line);
                    waits.failed();
                } else if (success.matches()) {
                    long nowMillis = System.currentTimeMillis();
                    firstMillis.putIfAbsent(success.group(1), nowMillis);
                    waits.succeeded(success.group(1), success.group(2), Long.parseLong(success.group(3)), nowMillis);
                } else {
                    // A JVM prints its warnings here.
                    System.err.println(library.topic() + ": " + line);
                }
            }
        } catch (IOException e) {
            ready.completeExceptionally(e);
        }
        ready.completeExceptionally(new IOException("the program of " + library + " has ended"));
    }

    Library library() {
        return library;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    void awaitReady() throws InterruptedException, ExecutionException, TimeoutException {
        ready.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /// Makes the program hurry, or its member join.
    void prompt() throws IOException {
        process.getOutputStream().write("\n".getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /// Returns when each kind of its clients had its first success.
    Map<String, Long> firstMillis() {
        return Map.copyOf(firstMillis);
    }

    void leave() throws IOException {
        process.getOutputStream().close();
    }

    /// Sends SIGKILL. The lines that the process has printed are still read.
    @Override
    public void close() {
        process.toHandle().destroyForcibly();
    }
}
