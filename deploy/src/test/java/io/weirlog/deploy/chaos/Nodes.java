package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.until;

import io.weirlog.deploy.Run;
import io.weirlog.deploy.cluster.FullCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/// The processes of the nodes, which a fault and an operation may want at the same time. Each first claims them.
final class Nodes {
    interface Action {
        void run() throws Exception;
    }

    private static final int EXIT_AT_SIGTERM = 143;

    private final FullCluster cluster;
    private final Path logs;
    private final List<Integer> permanent;
    private final List<ReentrantLock> claims;
    private final Set<Integer> members = new ConcurrentSkipListSet<>();
    private final Map<Integer, Integer> savedLines = new HashMap<>();
    private final List<Long> pids = new ArrayList<>();

    Nodes(FullCluster cluster, int count, Path logs) {
        this.cluster = cluster;
        this.logs = logs;
        this.permanent = IntStream.rangeClosed(1, count).boxed().toList();
        this.claims = IntStream.rangeClosed(0, spare())
                .mapToObj(_ -> new ReentrantLock(true))
                .toList();
    }

    List<Integer> permanent() {
        return permanent;
    }

    /// Returns the id of the broker that joins for a while.
    int spare() {
        return permanent.size() + 1;
    }

    /// Returns the nodes that should run.
    List<Integer> members() {
        return List.copyOf(members);
    }

    void claim(int id, Action action) throws Exception {
        claims.get(id).lock();
        try {
            action.run();
        } finally {
            claims.get(id).unlock();
        }
    }

    /// An operation claims one node at a time, so this cannot deadlock.
    void claimAll(Action action) throws Exception {
        claims.forEach(ReentrantLock::lock);
        try {
            action.run();
        } finally {
            claims.forEach(ReentrantLock::unlock);
        }
    }

    Run process(int id) {
        return cluster.servers().run(id);
    }

    synchronized void launch(int id) throws IOException {
        if (members.contains(id)) {
            saveLog(id);
        }
        cluster.servers()
                .launchAmong(id, IntStream.rangeClosed(1, FullCluster.NODES).toArray());
        members.add(id);
        pids.add(process(id).pid());
        savedLines.put(id, 0);
    }

    /// Returns the ids of all processes that were launched.
    synchronized List<Long> pids() {
        return List.copyOf(pids);
    }

    /// A node that has ended by itself must not be restarted as if a fault had ended it.
    void kill(int id) throws InterruptedException {
        requireAlive(id);
        process(id).killWithChildren();
        process(id).exitCode();
    }

    void stop(int id) throws InterruptedException {
        requireAlive(id);
        process(id).terminate();
        int code = process(id).exitCode();
        if (code != 0 && code != EXIT_AT_SIGTERM) {
            throw new IllegalStateException("node " + id + " stopped with exit code " + code);
        }
    }

    private void requireAlive(int id) {
        if (!process(id).isAlive()) {
            throw new IllegalStateException("node " + id + " has ended by itself");
        }
    }

    void retire(int id) throws IOException, InterruptedException {
        stop(id);
        saveLog(id);
        members.remove(id);
    }

    /// Fails at once if the node ends by itself. Whoever ends a node launches it again under the same claim.
    void awaitReady(int id) throws Exception {
        until("node " + id + " is ready", () -> {
            claim(id, () -> requireAlive(id));
            return process(id).lines().stream().anyMatch(line -> line.startsWith("ready "));
        });
    }

    void saveLogs() throws IOException {
        for (var id : members) {
            saveLog(id);
        }
    }

    private synchronized void saveLog(int id) throws IOException {
        var lines = process(id).lines();
        Files.write(
                logs.resolve("node-" + id + ".log"),
                lines.subList(savedLines.getOrDefault(id, 0), lines.size()),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        savedLines.put(id, lines.size());
    }
}
