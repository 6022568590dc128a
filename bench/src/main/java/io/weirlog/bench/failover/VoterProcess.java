package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.NodeProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/// A voter's process. Its output lines become events, timestamped on arrival.
final class VoterProcess {
    private static final long KILL_SECONDS_MAX = 20;

    private final Process process;

    /// @param kind a line that [Voter] prints
    /// @param nanos the line's arrival time
    record Event(int voter, String kind, long nanos) {}

    private VoterProcess(Process process) {
        this.process = process;
    }

    static VoterProcess start(Path directory, int id, String voters, Queue<Event> events) throws IOException {
        var process = new ProcessBuilder(NodeProcess.java(
                        List.of("-Xmx256m"),
                        Voter.class,
                        directory.resolve("voter-" + id).toString(),
                        Integer.toString(id),
                        voters))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Thread.ofVirtual().start(() -> listen(id, process.inputReader(), events));
        return new VoterProcess(process);
    }

    private static void listen(int id, BufferedReader output, Queue<Event> events) {
        try (output) {
            for (var line = output.readLine(); line != null; line = output.readLine()) {
                events.add(new Event(id, line, System.nanoTime()));
            }
        } catch (IOException e) {
            events.add(new Event(id, "gone", System.nanoTime()));
        }
    }

    /// Sends SIGKILL, and waits for the process to exit.
    void kill() {
        process.destroyForcibly();
        try {
            if (!process.waitFor(KILL_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new IllegalStateException("a killed process is still there");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
