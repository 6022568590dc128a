package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.bench.cluster.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/// Makes one fault in a whole cluster, and records its figures. The victim is the active controller in the first, third
/// and fifth run, and another node in the others.
final class FaultRun {
    /// A fault lasts until all clients have succeeded with calls that began this long after its start.
    private static final Duration FAULT_MIN = Duration.ofSeconds(10);

    private static final Duration FAULT_MAX = Duration.ofSeconds(60);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(2);
    private static final Duration AFTER_SHORT_PAUSE = Duration.ofSeconds(5);
    private static final Duration SLOW_NODE_RUNS = Duration.ofMillis(100);
    private static final Duration SLOW_NODE_STANDS = Duration.ofMillis(900);
    private static final int SPINNERS_PER_PROCESSOR = 4;
    private static final Polling FIRST_RECORDS = new Polling(120, 20);

    private interface Action {
        void run() throws Exception;
    }

    private interface Link {
        void change(int from, int to) throws Exception;
    }

    private final Stage stage;
    private final OutageTable table;
    private final int run;
    private final Duration fullProcessors;

    /// @param run counts from 0
    FaultRun(Stage stage, OutageTable table, int run, Duration fullProcessors) {
        this.stage = stage;
        this.table = table;
        this.run = run;
        this.fullProcessors = fullProcessors;
    }

    void measure(Fault fault) throws Exception {
        stage.awaitWhole();
        int controller = stage.operator.activeController();
        var others = othersThan(controller);
        int other = others.get(run / 2 % others.size());
        int victim = run % 2 == 0 ? controller : other;
        var nodes = stage.nodes;
        var network = stage.network;
        switch (fault) {
            case KILL -> last(fault, nodes.process(victim)::crash, () -> nodes.launch(victim));
            case STOP -> last(fault, nodes.process(victim)::stopCleanly, () -> nodes.launch(victim));
            case RETURN -> bringBack(victim);
            case PAUSE -> last(fault, nodes.process(victim)::pause, nodes.process(victim)::resume);
            case UNPLUGGED -> last(fault, () -> network.unplug(victim), () -> network.plug(victim));
            case CUT_FROM_CONTROLLER -> cut(fault, other, List.of(controller));
            case CUT_BETWEEN_OTHERS -> cut(fault, others.getFirst(), List.of(others.getLast()));
            case CUT_FROM_ALL -> cut(fault, victim, othersThan(victim));
            case SLOW_NODE -> table.add(fault, stage.product, slowDown(victim));
            case MEMBER_JOINS, MEMBER_LEAVES, MEMBER_KILLED -> changeMembers(fault);
            case RESTART_OF_ALL -> last(fault, this::restartAll, () -> {});
            case SHORT_PAUSE -> table.add(fault, stage.product, movesInShortPause(victim));
            case FULL_PROCESSORS -> table.add(fault, stage.product, movesWithFullProcessors());
        }
    }

    private static List<Integer> othersThan(int id) {
        return IntStream.rangeClosed(1, Stage.NODES)
                .filter(other -> other != id)
                .boxed()
                .toList();
    }

    /// A wait that reaches [#FAULT_MAX] has lasted as long as the fault. A shorter one ended by itself.
    private void last(Fault fault, Action begin, Action end) throws Exception {
        stage.hurry();
        stage.takeWaits();
        long begun = System.currentTimeMillis();
        long settled = begun + FAULT_MIN.toMillis();
        begin.run();
        while (!stage.hasPassed(settled) && System.currentTimeMillis() < begun + FAULT_MAX.toMillis()) {
            Thread.sleep(LOOK_AGAIN);
        }
        end.run();
        stage.awaitPassed(settled);
        table.add(fault, stage.product, stage.takeWaits());
    }

    /// The two directions fail together in the first, third and fifth run, and only one in the others.
    private void cut(Fault fault, int node, List<Integer> others) throws Exception {
        last(fault, () -> change(node, others, stage.network::cut), () -> change(node, others, stage.network::heal));
    }

    private void change(int node, List<Integer> others, Link link) throws Exception {
        for (int other : others) {
            if (run % 4 != 1) {
                link.change(node, other);
            }
            if (run % 4 != 3) {
                link.change(other, node);
            }
        }
    }

    /// The waits include the return of the node's leaderships.
    private void bringBack(int victim) throws Exception {
        stage.nodes.process(victim).stopCleanly();
        stage.awaitPassed(System.currentTimeMillis() + SHORT_PAUSE.toMillis());
        stage.takeWaits();
        stage.nodes.launch(victim);
        stage.awaitWhole();
        table.add(Fault.RETURN, stage.product, stage.takeWaits());
    }

    private void restartAll() throws Exception {
        for (int id = 1; id <= Stage.NODES; id++) {
            stage.nodes.process(id).kill();
        }
        for (int id = 1; id <= Stage.NODES; id++) {
            stage.nodes.process(id).crash();
            stage.nodes.launch(id);
        }
    }

    /// Returns the seconds until the node leads nothing, or those of [#FAULT_MAX].
    private double slowDown(int victim) throws Exception {
        var process = stage.nodes.process(victim);
        var ended = new CompletableFuture<Boolean>();
        long begun = System.currentTimeMillis();
        try (var thread = Executors.newSingleThreadExecutor()) {
            var pauses = thread.submit(() -> {
                while (!ended.isDone()) {
                    pause(process, SLOW_NODE_STANDS);
                    Thread.sleep(SLOW_NODE_RUNS);
                }
                return true;
            });
            long tookMillis;
            try {
                while (System.currentTimeMillis() < begun + FAULT_MAX.toMillis()
                        && stage.operator.leaders().containsValue(victim)) {
                    Thread.sleep(LOOK_AGAIN);
                }
                tookMillis = System.currentTimeMillis() - begun;
            } finally {
                ended.complete(true);
            }
            pauses.get();
            return tookMillis / 1e3;
        }
    }

    private static void pause(NodeProcess process, Duration length) throws Exception {
        process.pause();
        Thread.sleep(length);
        process.resume();
    }

    private double movesInShortPause(int victim) throws Exception {
        var before = stage.operator.leaders();
        pause(stage.nodes.process(victim), SHORT_PAUSE);
        Thread.sleep(AFTER_SHORT_PAUSE);
        return stage.operator.leaders().entrySet().stream()
                .filter(now -> !now.getValue().equals(before.get(now.getKey())))
                .count();
    }

    /// Pauses the nodes in turn, while other processes spin.
    private double movesWithFullProcessors() throws Exception {
        var spinners = new ArrayList<Process>();
        try {
            for (int i = 0; i < SPINNERS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors(); i++) {
                // A spinner ends by itself if the benchmark is interrupted.
                spinners.add(new ProcessBuilder("sh", "-c", "while kill -0 $PPID; do :; done").start());
            }
            long end = System.currentTimeMillis() + fullProcessors.toMillis();
            double moves = 0;
            for (int turn = 0; System.currentTimeMillis() < end; turn++) {
                moves += movesInShortPause(1 + turn % Stage.NODES);
            }
            return moves;
        } finally {
            spinners.forEach(Process::destroyForcibly);
        }
    }

    private void changeMembers(Fault fault) throws Exception {
        var members = stage.launch("member");
        stage.hurry();
        long begun = System.currentTimeMillis();
        for (var member : members) {
            member.prompt();
        }
        var firstRecords = new EnumMap<Library, Map<String, Double>>(Library.class);
        for (var member : members) {
            int groups = member.library().isKafka() ? 2 : 1;
            FIRST_RECORDS.until(
                    "the new member of " + member.library() + " reads",
                    () -> member.firstMillis().size() == groups);
            var seconds = new TreeMap<String, Double>();
            member.firstMillis().forEach((kind, millis) -> seconds.put(kind, (millis - begun) / 1e3));
            firstRecords.put(member.library(), seconds);
        }
        stage.awaitPassed(System.currentTimeMillis() + SHORT_PAUSE.toMillis());
        Action leave = () -> {
            for (var member : members) {
                member.leave();
            }
        };
        switch (fault) {
            case MEMBER_KILLED -> last(fault, () -> members.forEach(Program::close), () -> {});
            case MEMBER_LEAVES -> last(fault, leave, () -> {});
            default -> {
                table.add(fault, stage.product, firstRecords);
                leave.run();
            }
        }
    }
}
