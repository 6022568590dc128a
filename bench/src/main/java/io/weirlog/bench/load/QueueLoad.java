package io.weirlog.bench.load;

import static io.weirlog.bench.load.Contenders.FSYNC;
import static io.weirlog.bench.load.Contenders.KAFKA;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT;
import static io.weirlog.bench.load.Contenders.PAGE_CACHE;
import static io.weirlog.bench.load.QueueCases.FULL_POLL;
import static io.weirlog.bench.load.QueueCases.KEPT;
import static io.weirlog.bench.load.QueueCases.P50;
import static io.weirlog.bench.load.QueueCases.RATE;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.QueueServer;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.load.QueueCases.Shape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures work queues, and prints each case with its goals as it ends. A case that fails does not stop the others.
@Command(name = "bench/queues", description = "Measure work queues beside Kafka's share groups and beanstalkd.")
public final class QueueLoad extends Benchmark {
    private static final int NODES = 3;
    private static final Shape SINGLE = new Shape(1, 40_000, 36_000, 64, 1, Duration.ZERO);
    private static final Shape BATCHES = new Shape(6, 200_000, 150_000, 3, FULL_POLL, Duration.ZERO);
    private static final Shape SLOW = new Shape(1, 3_000, 2_000, 200, 1, Duration.ofMillis(500));
    private static final Shape HELD = new Shape(1, 8_000, 8_000, 8, 1, Duration.ofMillis(50));
    private static final Duration TURN = Duration.ofMillis(1_500);
    private static final Duration SLOW_TURN_MAX = Duration.ofSeconds(10);
    private static final Duration HOLD = Duration.ofSeconds(25);
    private static final int LATENCY_RATE = 200;
    private static final int WARM_UP_RATE = 2_000;
    private static final int QUICK_PART = 8;
    /// Later cases divide their warm-up by this number, because the first case has warmed up the shared code.
    private static final int LATER_WARM_UP_PART = 3;

    private enum Case {
        SINGLE,
        BATCHES,
        LATENCY,
        SLOW,
        HELD,
        BEANSTALKD,
        BACKLOG
    }

    private interface Turn {
        void of(String name, Contender contender, Duration duration, Figures figures) throws Exception;
    }

    @Option(
            names = "--case",
            split = ",",
            description = "Of ${COMPLETION-CANDIDATES}; default all.",
            paramLabel = "CASE")
    private Set<Case> chosen = EnumSet.allOf(Case.class);

    @Option(
            names = "--only",
            split = ",",
            description = "As for bench/load, without TLS or logins; default ${DEFAULT-VALUE}.",
            paramLabel = "NAME")
    private List<String> names = List.of(PAGE_CACHE, KAFKA, KAFKA_PORT);

    @Option(names = "--quick", description = "One short round: says whether all works, and little about speed.")
    private boolean quick;

    @Option(names = "--rounds", description = "Default 6, the fewest that give an interval. SLOW and HELD have one.")
    private Optional<Integer> rounds = Optional.empty();

    @Option(
            names = "--warm-up-seconds",
            description = "Of each cluster before the first case; default ${DEFAULT-VALUE}. Later cases get a third.")
    private int warmUpSeconds = 40;

    @Option(
            names = "--backlogs",
            split = ",",
            description = "The sizes of the case BACKLOG; default ${DEFAULT-VALUE}.",
            paramLabel = "JOBS")
    private List<Integer> backlogs = List.of(10_000, 1_000_000, 10_000_000);

    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final QueueCases cases = new QueueCases(faults);
    private boolean warm;

    public static void main(String[] arguments) {
        System.exit(new QueueLoad().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        System.out.println("Medians (lowest–highest), ×: of the peer's in the same round (95 % confidence).");
        var failed = new ArrayList<Case>();
        try (var contenders = Contenders.forQueues(NODES)) {
            for (var one : EnumSet.copyOf(chosen)) {
                contenders.select(one == Case.BEANSTALKD || one == Case.BACKLOG ? List.of() : names);
                try {
                    measure(one, contenders);
                } catch (Exception e) {
                    faults.add(e.toString());
                }
                if (!faults.isEmpty()) {
                    failed.add(one);
                    faults.forEach(fault -> System.out.printf("**Fault** in %s: %s%n", one, fault));
                    faults.clear();
                }
            }
        }
        if (!failed.isEmpty()) {
            throw new IllegalStateException("these cases had faults: " + failed);
        }
    }

    private void measure(Case one, Contenders contenders) throws Exception {
        switch (one) {
            case SINGLE ->
                print(
                        "64 workers, one job at a time, one partition",
                        rates(contenders, sized(SINGLE)),
                        new Goals().atLeast(2, RATE, PAGE_CACHE).atLeast(2, RATE, KAFKA_PORT));
            case BATCHES ->
                print(
                        "3 workers, 500 jobs at a time, six partitions",
                        rates(contenders, sized(BATCHES)),
                        new Goals().atLeast(1.5, RATE, PAGE_CACHE).atLeast(1, RATE, KAFKA_PORT));
            case LATENCY ->
                print(
                        "From producer to worker at 200/s",
                        latencies(contenders),
                        new Goals().atMost(1, P50, PAGE_CACHE).atMost(1, P50, KAFKA_PORT));
            case SLOW ->
                print(
                        "200 workers of 500 ms, one partition",
                        slow(contenders),
                        new Goals().reaches(380, RATE, PAGE_CACHE).reaches(380, RATE, KAFKA_PORT));
            case HELD ->
                print(
                        "8 workers of 50 ms, while a ninth holds a job for "
                                + timed(HOLD).toSeconds() + " s",
                        held(contenders),
                        new Goals().reaches(95, KEPT, PAGE_CACHE).reaches(95, KEPT, KAFKA_PORT));
            case BEANSTALKD -> besideBeanstalkd();
            case BACKLOG -> Backlogs.measure(quick ? backlogs.subList(0, 1) : backlogs);
        }
    }

    private Figures rates(Contenders contenders, Shape shape) throws Exception {
        contenders.each("backlog", (name, one) -> cases.fill(name, one, shape));
        warmUp(contenders, names, draining(shape));
        var figures = inRounds(contenders, rounds(), timed(TURN), draining(shape));
        contenders.inTurn(0, cases::deleteTopic);
        return figures;
    }

    private Figures latencies(Contenders contenders) throws Exception {
        warmUp(contenders, names, sending(WARM_UP_RATE));
        return inRounds(contenders, rounds(), timed(TURN), sending(LATENCY_RATE));
    }

    /// Measures workers that mostly sleep, so that the machine's speed matters little.
    private Figures slow(Contenders contenders) throws Exception {
        contenders.each("backlog", (name, one) -> cases.fill(name, one, SLOW));
        var figures = inRounds(contenders, 1, timed(SLOW_TURN_MAX), draining(SLOW));
        contenders.inTurn(0, cases::deleteTopic);
        return figures;
    }

    /// The turns are long and the load is light, so all contenders work at the same time.
    private Figures held(Contenders contenders) throws Exception {
        contenders.each("backlog", (name, one) -> cases.fill(name, one, HELD));
        var figures = newFigures();
        var turns = new ArrayList<Future<QueueCases.Rates>>();
        var started = new CyclicBarrier(names.size());
        try (var threads = Executors.newCachedThreadPool()) {
            contenders.each(
                    "held",
                    (name, one) -> turns.add(threads.submit(() -> cases.hold(name, one, HELD, timed(HOLD), started))));
        }
        for (int i = 0; i < names.size(); i++) {
            var rates = turns.get(i).get();
            figures.add("jobs/s before", names.get(i), rates.before());
            figures.add("jobs/s meanwhile", names.get(i), rates.during());
            figures.add(KEPT, names.get(i), 100 * rates.during() / rates.before());
        }
        contenders.inTurn(0, cases::deleteTopic);
        return figures;
    }

    private Figures newFigures() {
        return Figures.comparedByRounds(names, names.contains(KAFKA) ? KAFKA : names.getLast());
    }

    private Figures inRounds(Contenders contenders, int count, Duration duration, Turn turn) throws Exception {
        var figures = newFigures();
        contenders.inRounds("queues", count, (name, one) -> turn.of(name, one, duration, figures));
        return figures;
    }

    private Turn sending(int rate) {
        return (name, contender, duration, figures) -> cases.latency(name, contender, rate, duration, figures);
    }

    private Turn draining(Shape shape) {
        return (name, contender, duration, figures) -> {
            try (var queue = cases.newQueue(name, contender, shape.partitions())) {
                cases.drain(name, queue, contender.nodes(), shape, duration, figures);
            }
        };
    }

    /// Gives each cluster the same warm-up time, which its contenders share.
    private void warmUp(Contenders contenders, List<String> all, Turn turn) throws Exception {
        var each = Duration.ofSeconds(quick ? 0 : warmUpSeconds).dividedBy(warm ? LATER_WARM_UP_PART : 1);
        warm = true;
        contenders.each("warm-up", (name, one) -> {
            long sharing = all.stream()
                    .filter(other -> contenders.get(other).nodes().equals(one.nodes()))
                    .count();
            long endNanos = System.nanoTime() + each.toNanos() / sharing;
            while (System.nanoTime() - endNanos < 0) {
                turn.of(name, one, Duration.ofNanos(endNanos - System.nanoTime()), new Figures(all, name));
            }
        });
    }

    private void besideBeanstalkd() throws Exception {
        if (!QueueServer.isInstalled(QueueServer.BEANSTALKD)) {
            System.out.println("The case BEANSTALKD is skipped: beanstalkd is not installed.");
            return;
        }
        var shape = sized(SINGLE);
        var figures = Figures.comparedByRounds(List.of(FSYNC, QueueServer.BEANSTALKD), QueueServer.BEANSTALKD);
        try (var contenders = Contenders.start(List.of(FSYNC), 1, Optional.empty())) {
            cases.fill(FSYNC, contenders.get(FSYNC), shape);
            warm = false;
            warmUp(contenders, List.of(FSYNC), draining(shape));
            contenders.inRounds("one node", rounds(), (name, one) -> {
                draining(shape).of(name, one, timed(TURN), figures);
                drainTube(figures);
            });
        }
        print("One node: 64 workers, one job at a time", figures, new Goals().atLeast(1, RATE, FSYNC));
    }

    private void drainTube(Figures figures) throws Exception {
        try (var folder = TemporaryDirectory.create();
                var tube = new Tube(new QueueServer(QueueServer.BEANSTALKD, folder.path()))) {
            tube.node().startAll();
            var shape = SINGLE.withJobs(tube.fill(2 * SINGLE.workers(), timed(TURN)));
            cases.drain(QueueServer.BEANSTALKD, tube, tube.node(), shape, timed(TURN), figures);
        }
    }

    private int rounds() {
        return rounds.orElse(quick ? 1 : 6);
    }

    private Shape sized(Shape shape) {
        return quick ? shape.withJobs(shape.jobs() / QUICK_PART) : shape;
    }

    private Duration timed(Duration duration) {
        return quick ? duration.dividedBy(QUICK_PART) : duration;
    }

    static void print(String title, Figures figures, Goals goals) {
        System.out.printf("%n## %s%n%n", title);
        figures.print(System.out);
        System.out.println();
        goals.print(figures, System.out);
    }
}
