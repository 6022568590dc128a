package io.weirlog.pool;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.OperatingSystemMXBean;
import io.weirlog.pool.Result.Outcome;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Runs test classes in [Worker]s, as the [Schedule] decides. A class whose tests only ran out of time runs once more,
/// in another JVM. Any other failure is final.
final class TestPool {
    static final int FAILED = 1;
    static final int NOT_FINISHED = 3;
    private static final double BUSY_LOAD = 0.8;
    /// The workers of one processor need up to this much memory.
    private static final long PROCESSOR_BYTES = 3L << 30;

    /// @param folder gets the output of each class, the [Ledger] and the summary
    /// @param startUntil no class starts later, except for its repetition
    /// @param properties options for the tests' JVMs
    record Options(
            Path root, Tier tier, Path folder, Instant startUntil, Duration classDeadline, List<String> properties) {}

    private record Run(TestClass test, WorkerProcess worker, long millis, Result result) {}

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final Options options;
    private final String commit;
    private final List<TestClass> classes = new ArrayList<>();
    private final Ledger ledger;
    private final Schedule schedule;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletionService<Run> runs = new ExecutorCompletionService<>(threads);
    /// The last run of each idle worker.
    private final List<Run> idle = new ArrayList<>();
    private final Set<TestClass> repeated = new HashSet<>();

    TestPool(Options options, String commit, List<String> selections) throws IOException {
        this.options = options;
        this.commit = commit;
        for (var selection : selections) {
            classes.add(TestClass.read(options.root(), selection, options.tier()));
        }
        ledger = new Ledger(Files.createDirectories(options.folder()).resolve("ledger"));
        // Classes that have failed come last, so that they cannot use up every sitting.
        var open = classes.stream()
                .filter(test -> ledger.resultOf(test).filter(Result::hasPassed).isEmpty())
                .sorted(Comparator.comparing(test -> ledger.resultOf(test).isPresent()));
        int processors = Math.clamp(system.getTotalMemorySize() / PROCESSOR_BYTES, 1, system.getAvailableProcessors());
        schedule = new Schedule(options.tier(), processors, open.toList());
    }

    /// `.ci/pool` describes the arguments.
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        var options = new Options(
                Path.of("").toAbsolutePath(),
                Tier.valueOf(arguments[2]),
                Path.of(arguments[3]),
                arguments[4].isEmpty() ? Instant.MAX : Instant.ofEpochSecond(Long.parseLong(arguments[4])),
                Duration.ofSeconds(Long.parseLong(arguments[1])),
                List.of(arguments).stream()
                        .filter(argument -> argument.startsWith("-D"))
                        .toList());
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(WorkerProcess::kill)));
        var selections =
                new String(System.in.readAllBytes(), UTF_8).lines().distinct().toList();
        System.exit(new TestPool(options, arguments[0], selections).run());
    }

    /// Returns the exit code.
    int run() throws IOException, InterruptedException, ExecutionException {
        boolean hasIdleTime = false;
        while (!schedule.isDone()) {
            if (!Instant.now().isBefore(options.startUntil())) {
                schedule.keepOnly(repeated);
            }
            while (startNext(hasIdleTime)) {
                hasIdleTime = false;
            }
            var ended = runs.poll(500, TimeUnit.MILLISECONDS);
            hasIdleTime = ended == null && system.getCpuLoad() < BUSY_LOAD;
            if (ended != null) {
                record(ended.get());
                stopNeedlessWorkers();
            }
        }
        Files.write(options.folder().resolve("summary"), ledger.summary(classes));
        var results =
                classes.stream().flatMap(test -> ledger.resultOf(test).stream()).toList();
        if (!results.stream().allMatch(Result::hasPassed)) {
            return FAILED;
        }
        return results.size() < classes.size() ? NOT_FINISHED : 0;
    }

    private boolean startNext(boolean hasIdleTime) throws IOException {
        var warmModules = idle.stream().map(run -> run.test().module()).toList();
        var test = schedule.start(warmModules, hasIdleTime).orElse(null);
        if (test == null) {
            return false;
        }
        int warm = warmModules.indexOf(test.module());
        var worker = warm >= 0
                ? idle.remove(warm).worker()
                : new WorkerProcess(options.root(), test.module(), options.properties());
        var deadline = options.tier() == Tier.NAMED
                ? Duration.ofDays(365)
                : options.classDeadline().multipliedBy(test.builds() ? 2 : 1);
        long startNanos = System.nanoTime();
        var _ = runs.submit(() -> {
            Result result;
            try {
                result = worker.run(test, options.tier(), outputOf(test), deadline);
            } catch (IOException e) {
                result = Result.failure(test, e.toString());
            }
            return new Run(test, worker, (System.nanoTime() - startNanos) / 1_000_000, result);
        });
        return true;
    }

    private void record(Run run) throws IOException {
        var result = run.result();
        ledger.add(run.test(), commit, run.millis(), result);
        schedule.ended(run.test(), result.outcome() == Outcome.TIMED_OUT && repeated.add(run.test()));
        idle.add(run);
        if (result.passed() + result.failed() > 0) {
            System.out.printf("%6d s  %s: %s%n", run.millis() / 1000, run.test().simpleName(), result.outcome());
        }
        if (!result.hasPassed()) {
            result.notes().forEach(System.out::println);
            System.out.println("the output is in " + outputOf(run.test()));
        }
    }

    /// Also stops a worker after a failure, which may have broken its shared nodes.
    private void stopNeedlessWorkers() throws IOException, InterruptedException {
        for (var run : List.copyOf(idle)) {
            if (!run.result().hasPassed() || !schedule.needs(run.test().module())) {
                idle.remove(run);
                if (!run.worker().stop() && run.result().hasPassed()) {
                    ledger.add(
                            run.test(),
                            commit,
                            run.millis(),
                            Result.failure(run.test(), "its JVM did not stop in order"));
                }
            }
        }
    }

    private Path outputOf(TestClass test) {
        return options.folder().resolve(test.name() + ".log");
    }
}
