package io.weirlog.bench.failover;

import io.weirlog.bench.ProcessorUse;
import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.bench.cluster.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private static final Polling FIRST_RECORDS = new Polling(120, 100);

    private interface Action {
        void run() throws Exception;
    }

    private interface Figure {
        double measure() throws Exception;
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

    /// Leaves the cluster whole. The waits and errors that belong to no fault go to standard error.
    void measure(Fault fault) throws Exception {
        long begun = System.currentTimeMillis();
        var use = ProcessorUse.now();
        strike(fault);
        double busyPercent = ProcessorUse.now().busyPercentSince(use);
        stage.awaitWhole();
        var longest = new TreeMap<String, Double>();
        stage.takeWaits()
                .values()
                .forEach(byKind -> byKind.forEach((kind, figure) ->
                        longest.merge(kind, figure, kind.equals(Waits.ERRORS) ? Double::sum : Math::max)));
        System.err.printf(
                "run %d of %s at %s took %d s, with processors %.0f %% busy; while healing:%s%n",
                run + 1,
                fault,
                stage.product,
                (System.currentTimeMillis() - begun) / 1000,
                busyPercent,
                longest.isEmpty() ? " no waits" : OutageTable.text(longest));
    }

    private void strike(Fault fault) throws Exception {
        int controller = stage.operator.activeController();
        var others = othersThan(controller);
        int other = others.get(run / 2 % others.size());
        int victim = run % 2 == 0 ? controller : other;
        var nodes = stage.nodes;
        var network = stage.network;
        switch (fault) {
            case KILL -> last(fault, nodes.process(victim)::crash, () -> nodes.launch(victim));
            case STOP, RETURN -> stopAndReturn(victim);
            case PAUSE -> last(fault, nodes.process(victim)::pause, nodes.process(victim)::resume);
            case UNPLUGGED -> last(fault, () -> network.unplug(victim), () -> network.plug(victim));
            case CUT_FROM_CONTROLLER -> cut(fault, other, List.of(controller));
            case CUT_BETWEEN_OTHERS -> cut(fault, others.getFirst(), List.of(others.getLast()));
            case CUT_FROM_ALL -> cut(fault, victim, othersThan(victim));
            case SLOW_NODE -> watchLeaders(fault, () -> slowDown(victim));
            case MEMBER_JOINS, MEMBER_LEAVES -> joinAndLeave();
            case MEMBER_KILLED -> killMembers();
            case RESTART_OF_ALL -> last(fault, this::restartAll, () -> {});
            case SHORT_PAUSE -> watchLeaders(fault, () -> movesInShortPauses(victim, Duration.ZERO));
            case FULL_PROCESSORS -> watchLeaders(fault, () -> movesWithFullProcessors(victim));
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
        long begun = System.currentTimeMillis();
        long settled = begun + FAULT_MIN.toMillis();
        begin.run();
        while (!stage.hasPassed(settled) && System.currentTimeMillis() < begun + FAULT_MAX.toMillis()) {
            Thread.sleep(LOOK_AGAIN);
        }
        long ended = System.currentTimeMillis();
        end.run();
        addWaits(fault, ended);
    }

    /// Adds all waits that began before this time, also those that are still in progress.
    private void addWaits(Fault fault, long millis) throws Exception {
        stage.awaitPassed(millis);
        table.add(fault, stage.product, stage.takeWaits(millis));
    }

    private void watchLeaders(Fault fault, Figure figure) throws Exception {
        table.add(fault, stage.product, figure.measure());
        addWaits(fault, System.currentTimeMillis());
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

    /// The waits of the return include that of the node's leaderships.
    private void stopAndReturn(int victim) throws Exception {
        last(Fault.STOP, stage.nodes.process(victim)::stopCleanly, () -> stage.nodes.launch(victim));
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
                        && stage.operator.leaders(next(victim)).containsValue(victim)) {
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

    private static int next(int id) {
        return id % Stage.NODES + 1;
    }

    /// Pauses the victim, and then the nodes in turn until the time is over. Returns how many leaders have moved.
    private double movesInShortPauses(int victim, Duration length) throws Exception {
        long end = System.currentTimeMillis() + length.toMillis();
        var leaders = stage.operator.leaders(victim);
        double moves = 0;
        int node = victim;
        do {
            pause(stage.nodes.process(node), SHORT_PAUSE);
            Thread.sleep(AFTER_SHORT_PAUSE);
            node = next(node);
            var before = leaders;
            leaders = stage.operator.leaders(node);
            moves += leaders.entrySet().stream()
                    .filter(now -> !now.getValue().equals(before.get(now.getKey())))
                    .count();
        } while (System.currentTimeMillis() < end);
        return moves;
    }

    private double movesWithFullProcessors(int victim) throws Exception {
        var spinners = new ArrayList<Process>();
        try {
            for (int i = 0; i < SPINNERS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors(); i++) {
                // A spinner ends by itself if the benchmark is interrupted.
                spinners.add(new ProcessBuilder("sh", "-c", "while kill -0 $PPID; do :; done").start());
            }
            return movesInShortPauses(victim, fullProcessors);
        } finally {
            spinners.forEach(Process::destroyForcibly);
        }
    }

    private void joinAndLeave() throws Exception {
        var members = stage.launch("member");
        table.add(Fault.MEMBER_JOINS, stage.product, join(members));
        Action leave = () -> {
            for (var member : members) {
                member.leave();
            }
        };
        last(Fault.MEMBER_LEAVES, leave, () -> {});
    }

    private void killMembers() throws Exception {
        var members = stage.launch("member");
        join(members);
        last(Fault.MEMBER_KILLED, () -> members.forEach(Program::close), () -> {});
    }

    /// Returns the waits, of which one is the time until a new member's first record.
    private Map<Library, Map<String, Double>> join(List<Program> members) throws Exception {
        // Loading the programs has kept the processors busy, which is no cost of a join.
        stage.awaitPassed(System.currentTimeMillis());
        stage.takeWaits();
        stage.hurry();
        long begun = System.currentTimeMillis();
        for (var member : members) {
            member.prompt();
        }
        FIRST_RECORDS.until("all new members read", () -> {
            var idle = members.stream()
                    .filter(member ->
                            member.firstMillis().size() < (member.library().isKafka() ? 2 : 1))
                    .toList();
            // Otherwise a member would wait up to 1.5 s for the next send to its partition.
            for (var member : idle) {
                stage.hurry(member.library());
            }
            return idle.isEmpty();
        });
        stage.awaitWhole();
        var waits = stage.takeWaits();
        for (var member : members) {
            var byKind = Objects.requireNonNull(waits.get(member.library()));
            member.firstMillis().forEach((kind, millis) -> byKind.merge(kind, (millis - begun) / 1e3, Math::max));
        }
        return waits;
    }
}
