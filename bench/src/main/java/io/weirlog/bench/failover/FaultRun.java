package io.weirlog.bench.failover;

import io.weirlog.bench.ProcessorUse;
import io.weirlog.bench.cluster.Network;
import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.bench.cluster.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/// Makes one fault in a whole cluster, and records its figures. The victim is the active controller in the first, third
/// and fifth run, and another node in the others.
final class FaultRun {
    /// A fault lasts until all clients have succeeded with calls that began this long after its start, and
    /// [#STEADY] after the last verdict and the last long wait.
    private static final Duration FAULT_MIN = Duration.ofSeconds(5);

    private static final Duration STEADY = Duration.ofSeconds(3);
    /// A fault lasts at least this long while health is silent about it.
    private static final Duration HEALTH_MAX = Duration.ofSeconds(10);
    /// Losses are random, so a few good seconds prove little.
    private static final Duration LOSSY_MIN = Duration.ofSeconds(15);

    private static final int LOSSY_PERCENT = 20;
    private static final Duration AFTER_RESTART = Duration.ofSeconds(5);
    private static final Duration REPEATED_PAUSE = Duration.ofSeconds(4);
    private static final Duration BETWEEN_PAUSES = Duration.ofSeconds(3);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(2);
    private static final Duration AFTER_SHORT_PAUSE = Duration.ofSeconds(5);
    private static final Duration SLOW_NODE_RUNS = Duration.ofMillis(100);
    private static final Duration SLOW_NODE_STANDS = Duration.ofMillis(900);
    private static final Polling FIRST_RECORDS = new Polling(120, 100);

    private interface Action {
        void run() throws Exception;
    }

    private interface Figure {
        double measure() throws Exception;
    }

    private final Stage stage;
    private final OutageTable table;
    private final int run;
    private final Duration cap;
    private final Duration loadLength;

    /// @param run counts from 0
    FaultRun(Stage stage, OutageTable table, int run, Duration cap, Duration loadLength) {
        this.stage = stage;
        this.table = table;
        this.run = run;
        this.cap = cap;
        this.loadLength = loadLength;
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
        if (fault == Fault.PAUSE_AFTER_RESTART) {
            restartAndRecover();
        }
        int controller = stage.operator.activeController();
        var others = except(stage.ids().subList(0, Stage.RACKS), List.of(controller));
        int other = others.get(run / 2 % others.size());
        int victim = run % 2 == 0 ? controller : other;
        var alone = List.of(victim);
        var rest = except(stage.ids(), alone);
        var nodes = stage.nodes;
        var network = stage.network;
        System.err.printf("run %d of %s: node %d is the active controller%n", run + 1, fault, controller);
        switch (fault) {
            case KILL -> last(fault, alone, nodes.process(victim)::crash, () -> nodes.launch(victim));
            case STOP, RETURN -> stopAndReturn(victim);
            case PAUSE, PAUSE_AFTER_RESTART ->
                last(fault, alone, nodes.process(victim)::pause, nodes.process(victim)::resume);
            case UNPLUGGED -> last(fault, alone, () -> network.unplug(victim), () -> network.plug(victim));
            case CUT_FROM_CONTROLLER -> cut(fault, List.of(other), List.of(controller));
            case CUT_BETWEEN_OTHERS -> cut(fault, List.of(others.getFirst()), List.of(others.getLast()));
            case CUT_FROM_ALL -> cut(fault, alone, rest);
            case SLOW_NODE -> watch(fault, alone, () -> slowDown(victim));
            case MEMBER_JOINS, MEMBER_LEAVES -> joinAndLeave();
            case MEMBER_KILLED -> killMembers();
            case RESTART_OF_ALL -> last(fault, List.of(), this::restartAll, () -> {});
            case SHORT_PAUSE -> watch(fault, List.of(), () -> movesInShortPauses(victim, Duration.ZERO));
            case FULL_PROCESSORS ->
                watch(fault, List.of(), () -> Loads.withFullProcessors(() -> movesInShortPauses(victim, loadLength)));
            case SILENT_CONNECTIONS -> last(fault, stage.ids(), () -> network.silence(stage.ids()), this::heal);
            case LARGE_PACKETS_LOST -> last(fault, alone, () -> network.loseLarge(alone, rest), this::heal);
            case REPEATED_PAUSE, THIRD_PAUSE -> pauseRepeatedly(victim);
            case LOSSY_LINK -> last(fault, alone, () -> lose(LOSSY_PERCENT, alone, withClients(rest)), this::heal);
            case RACK_CABLE -> cut(fault, rackOf(victim), rackOf(victim == other ? third(other, others) : other));
            case RACK_UNPLUGGED -> last(fault, rackOf(victim), () -> unplug(rackOf(victim)), this::heal);
            case BUSY_PROCESSORS -> control(fault, () -> Loads.withFullProcessors(() -> sleep(loadLength)));
            case NARROW_LINK -> control(fault, () -> Loads.writeOverNarrowLink(stage, victim, loadLength));
        }
    }

    private static List<Integer> except(List<Integer> ids, List<Integer> left) {
        return ids.stream().filter(id -> !left.contains(id)).toList();
    }

    private static int third(int other, List<Integer> others) {
        return except(others, List.of(other)).getFirst();
    }

    private static List<Integer> withClients(List<Integer> ids) {
        return Stream.concat(ids.stream(), Stream.of(Network.CLIENTS_HOST)).toList();
    }

    private List<Integer> rackOf(int node) {
        return stage.ids().stream()
                .filter(id -> Network.rack(id).equals(Network.rack(node)))
                .toList();
    }

    private long begin(Fault fault, List<Integer> victims) throws IOException {
        if (!victims.isEmpty()) {
            System.err.println(fault + " strikes " + victims);
        }
        stage.hurry();
        long begun = System.currentTimeMillis();
        stage.verdicts.begin(victims, begun);
        return begun;
    }

    private void last(Fault fault, List<Integer> victims, Action begin, Action end) throws Exception {
        long begun = begin(fault, victims);
        begin.run();
        while (!isSurvived(fault, begun) && System.currentTimeMillis() < begun + cap.toMillis()) {
            Thread.sleep(LOOK_AGAIN);
        }
        long ended = System.currentTimeMillis();
        stage.giveUpOn(begun + FAULT_MIN.toMillis());
        table.add(fault, stage.product, stage.verdicts.end());
        System.err.printf("%s lasted %d s%n", fault, (ended - begun) / 1000);
        end.run();
        addWaits(fault, ended);
    }

    private boolean isSurvived(Fault fault, long begun) {
        boolean awaitsHealth = stage.product == Product.WEIRLOG
                && stage.verdicts.awaitsHealth()
                && System.currentTimeMillis() < begun + HEALTH_MAX.toMillis();
        long earliest = begun + (fault == Fault.LOSSY_LINK ? LOSSY_MIN : FAULT_MIN).toMillis();
        long steady = Math.max(stage.verdicts.lastMillis(), stage.troubledMillis()) + STEADY.toMillis();
        return !awaitsHealth && stage.hasPassed(Math.max(earliest, steady));
    }

    /// Adds all waits that began before this time, also those that are still in progress.
    private void addWaits(Fault fault, long millis) throws Exception {
        stage.awaitPassed(millis);
        table.add(fault, stage.product, stage.takeWaits(millis));
    }

    private void watch(Fault fault, List<Integer> victims, Figure figure) throws Exception {
        begin(fault, victims);
        table.add(fault, stage.product, figure.measure());
        table.add(fault, stage.product, stage.verdicts.end());
        addWaits(fault, System.currentTimeMillis());
    }

    /// Runs a load that must demote nobody.
    private void control(Fault fault, Action load) throws Exception {
        begin(fault, List.of());
        load.run();
        addWaits(fault, System.currentTimeMillis());
        var summary = stage.verdicts.end();
        table.add(fault, stage.product, summary.demotions());
        table.add(fault, stage.product, summary);
        if (summary.demotions() > 0) {
            table.addFailure("%s at %s, run %d: %s".formatted(fault, stage.product, run + 1, summary));
        }
    }

    private static boolean sleep(Duration length) throws InterruptedException {
        Thread.sleep(length);
        return true;
    }

    private void cut(Fault fault, List<Integer> one, List<Integer> other) throws Exception {
        var ends = Stream.concat(one.stream(), other.stream()).toList();
        last(fault, fault == Fault.CUT_FROM_ALL ? one : ends, () -> lose(100, one, other), this::heal);
    }

    /// The two directions fail together in the first, third and fifth run, and only one in the others.
    private void lose(int percent, List<Integer> one, List<Integer> other) throws Exception {
        if (run % 4 != 1) {
            stage.network.lose(percent, one, other);
        }
        if (run % 4 != 3) {
            stage.network.lose(percent, other, one);
        }
    }

    /// The rack's brokers still reach each other, so neither finds itself alone.
    private void unplug(List<Integer> rack) throws Exception {
        var outside = withClients(except(stage.ids(), rack));
        stage.network.lose(100, outside, rack);
        stage.network.lose(100, rack, outside);
    }

    private void heal() throws Exception {
        long lost = stage.network.heal();
        System.err.println("the kernel has dropped " + lost + " packets");
        if (lost == 0) {
            throw new IOException("the fault has lost no packet");
        }
    }

    /// The first two pauses show the cluster that the node is unreliable, so the third has a figure of its own.
    private void pauseRepeatedly(int victim) throws Exception {
        long third = begin(Fault.REPEATED_PAUSE, List.of(victim));
        for (int pause = 0; pause < 3; pause++) {
            Thread.sleep(pause == 0 ? Duration.ZERO : BETWEEN_PAUSES);
            third = System.currentTimeMillis();
            stage.hurry();
            pause(stage.nodes.process(victim), REPEATED_PAUSE);
        }
        long ended = System.currentTimeMillis();
        table.add(Fault.REPEATED_PAUSE, stage.product, stage.verdicts.end());
        addWaits(Fault.REPEATED_PAUSE, third);
        addWaits(Fault.THIRD_PAUSE, ended);
    }

    /// The waits of the restart itself belong to another fault.
    private void restartAndRecover() throws Exception {
        restartAll();
        stage.awaitPassed(System.currentTimeMillis());
        long back = System.currentTimeMillis();
        stage.awaitWhole();
        Thread.sleep(Math.max(0, back + AFTER_RESTART.toMillis() - System.currentTimeMillis()));
        stage.takeWaits();
    }

    /// The waits of the return include that of the node's leaderships.
    private void stopAndReturn(int victim) throws Exception {
        last(Fault.STOP, List.of(victim), stage.nodes.process(victim)::stopCleanly, () -> stage.nodes.launch(victim));
        stage.awaitWhole();
        table.add(Fault.RETURN, stage.product, stage.takeWaits());
    }

    private void restartAll() throws Exception {
        for (int id = 1; id <= stage.nodes.count(); id++) {
            stage.nodes.process(id).kill();
        }
        for (int id = 1; id <= stage.nodes.count(); id++) {
            stage.nodes.process(id).crash();
            stage.nodes.launch(id);
        }
    }

    /// Returns the seconds until the node leads nothing, or those of the cap.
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
                while (System.currentTimeMillis() < begun + cap.toMillis()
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
        return id % Stage.RACKS + 1;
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

    private void joinAndLeave() throws Exception {
        var members = stage.launch("member");
        table.add(Fault.MEMBER_JOINS, stage.product, join(members));
        Action leave = () -> {
            for (var member : members) {
                member.leave();
            }
        };
        last(Fault.MEMBER_LEAVES, List.of(), leave, () -> {});
    }

    private void killMembers() throws Exception {
        var members = stage.launch("member");
        join(members);
        last(Fault.MEMBER_KILLED, List.of(), () -> members.forEach(Program::close), () -> {});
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
