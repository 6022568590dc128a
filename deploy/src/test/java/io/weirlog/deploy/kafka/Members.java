package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Processes that are members of groups, on the hosts after those of the brokers. Each host runs each program
/// once.
final class Members implements AutoCloseable {
    static final int FIRST_HOST = KafkaNodes.COUNT + 1;
    static final int HOSTS = 3;

    @FunctionalInterface
    interface Program {
        Run startOn(int host) throws IOException;
    }

    private final List<Program> programs;
    private final Map<Integer, List<Run>> running = new TreeMap<>();

    private Members(List<Program> programs) {
        this.programs = programs;
    }

    static Members start(Program... programs) throws IOException {
        var members = new Members(List.of(programs));
        try {
            for (var host = FIRST_HOST; host < FIRST_HOST + HOSTS; host++) {
                members.startOn(host);
            }
        } catch (IOException | RuntimeException e) {
            members.close();
            throw e;
        }
        return members;
    }

    void startOn(int host) throws IOException {
        var runs = new ArrayList<Run>();
        running.put(host, runs);
        for (var program : programs) {
            runs.add(program.startOn(host));
        }
    }

    List<Run> on(int host) {
        return Objects.requireNonNull(running.get(host), () -> "nothing runs on host " + host);
    }

    /// Without this check the others would take over from a member that gave up, and hide it.
    void assertAlive() {
        running.forEach((host, runs) -> runs.forEach(
                run -> assertTrue(run.isAlive(), () -> "a member on host " + host + " has ended:\n" + run.output())));
    }

    String output() {
        return running.entrySet().stream()
                .flatMap(host ->
                        host.getValue().stream().map(run -> "member on host " + host.getKey() + ":\n" + run.output()))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        running.values().forEach(runs -> runs.forEach(Run::close));
    }
}
