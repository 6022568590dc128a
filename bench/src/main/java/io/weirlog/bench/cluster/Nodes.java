package io.weirlog.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Nodes of one cluster, each a process, numbered from 1 on.
public abstract class Nodes implements AutoCloseable {
    private static final Polling DELETION = new Polling(120, 100);

    private final Path folder;
    private final int count;
    private final TreeMap<Integer, NodeProcess> running = new TreeMap<>();

    Nodes(Path folder, int count) {
        this.folder = folder;
        this.count = count;
    }

    public abstract void startAll() throws IOException, InterruptedException;

    /// Starts a node that was stopped or killed.
    public abstract void start(int id) throws IOException, InterruptedException;

    /// Returns a node's client address.
    public abstract String address(int id);

    /// The addresses of all nodes, separated by commas.
    public final String addresses() {
        return IntStream.rangeClosed(1, count).mapToObj(this::address).collect(Collectors.joining(","));
    }

    public final int count() {
        return count;
    }

    /// Returns the parent of the nodes' data directories.
    final Path folder() {
        return folder;
    }

    final void launch(int id, List<String> command, Map<String, String> environment) throws IOException {
        running.put(id, NodeProcess.start(command, environment, folder.resolve("node-" + id + ".out")));
    }

    public final NodeProcess process(int id) {
        return Optional.ofNullable(running.get(id)).orElseThrow();
    }

    /// Returns the total CPU time of the running nodes.
    public final Duration cpu() {
        return running.values().stream().map(NodeProcess::cpu).reduce(Duration.ZERO, Duration::plus);
    }

    /// Waits until the nodes have deleted all partitions of a topic.
    public final void awaitGone(String topic) throws IOException, InterruptedException {
        DELETION.until("the files of " + topic + " are deleted", () -> !mayHave(topic));
    }

    private boolean mayHave(String topic) throws IOException {
        try (var paths = Files.walk(folder)) {
            return paths.anyMatch(path -> String.valueOf(path.getFileName()).startsWith(topic + "-"));
        } catch (UncheckedIOException e) {
            return true; // A file was deleted during the scan.
        }
    }

    @Override
    public final void close() {
        running.values().forEach(NodeProcess::kill);
    }
}
