package io.weirlog.deploy.chaos;

import io.weirlog.deploy.chaos.judge.Evidence;
import io.weirlog.deploy.chaos.judge.Replica;
import io.weirlog.deploy.chaos.judge.Span;
import io.weirlog.deploy.chaos.load.Loads;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/// Takes the steps of a schedule under load, and collects the evidence. The cluster must heal after each step, so no
/// record loses more than one copy at a time.
final class ChaosRun {
    private static final int STEPS_PER_RESOURCE_SAMPLE = 5;

    private final Stage stage;
    private final Schedule schedule;
    private final PrintStream out;
    private final List<Span> spans = new ArrayList<>();
    private final long startNanos = System.nanoTime();

    ChaosRun(Stage stage, Schedule schedule, PrintStream out) {
        this.stage = stage;
        this.schedule = schedule;
        this.out = out;
    }

    /// Begins steps for this long, or until one fails.
    Evidence run(Duration duration, Path results, List<String> skipped) throws Exception {
        try (var loads = Loads.start(stage.start(), results, this::now);
                var watch = new Watch(stage, this::now)) {
            say(schedule.nodes() + " nodes and all workloads run");
            watch.sampleResources();
            long endMillis = now() + duration.toMillis();
            var healed = true;
            for (var number = 1; healed && (number == 1 || now() < endMillis); number++) {
                var step = schedule.next();
                if (step.prelude().isPresent()) {
                    healed = take(step.prelude().orElseThrow()) && awaitHealing(loads);
                }
                healed = healed && take(step) && awaitHealing(loads);
                if (healed && (number % STEPS_PER_RESOURCE_SAMPLE == 0 || now() >= endMillis)) {
                    watch.sampleResources();
                }
            }
            say("reading the final logs");
            var recordings = loads.finish();
            var replicas = healed && awaitHealth() ? FinalLogs.read(stage) : List.<Replica>of();
            watch.sampleHealth();
            var allSkipped = new ArrayList<>(skipped);
            allSkipped.addAll(loads.skipped());
            return new Evidence(recordings, spans, watch.health(), watch.resources(), replicas, allSkipped);
        }
    }

    /// Returns whether the fault and the operation were carried out.
    private boolean take(Schedule.Step step) throws Exception {
        var random = new SplittableRandom(step.seed());
        var faultRandom = random.split();
        var both = step.fault().isPresent() && step.operation().isPresent();
        var lead = both ? step.lead() : Duration.ZERO;
        var tasks = new ArrayList<Callable<Span>>();
        step.fault()
                .ifPresent(fault -> tasks.add(() -> {
                    Thread.sleep(lead);
                    var kind = fault.label() + (both ? ", with an operation" : "");
                    var episode = new Episode(Span.Type.FAULT, kind, step.length(), this::now);
                    if (fault.isTolerated() && !both) {
                        episode.demandProgress();
                    }
                    if (fault.leavesNoMajority()) {
                        episode.noteNoMajority();
                    }
                    return record(episode.run(() -> new Faults(stage, episode, faultRandom).inject(fault)));
                }));
        step.operation()
                .ifPresent(operation -> tasks.add(() -> {
                    Thread.sleep(lead.negated());
                    var kind = operation.label() + (both ? ", with a fault" : "");
                    var episode = new Episode(Span.Type.OPERATION, kind, Duration.ZERO, this::now);
                    return record(episode.run(() -> new Operations(stage, episode, random).carryOut(operation)));
                }));
        var succeeded = true;
        try (var threads = Executors.newCachedThreadPool()) {
            for (var span : threads.invokeAll(tasks)) {
                succeeded &= span.get().failure().isEmpty();
            }
        }
        return succeeded;
    }

    private synchronized Span record(Span span) {
        spans.add(span);
        say(span + (span.failure().isEmpty() ? "" : " FAILED: " + span.failure()));
        return span;
    }

    /// A cluster or a client that does not heal in time fails the run, even if it heals later.
    private boolean awaitHealing(Loads loads) {
        if (!awaitHealth()) {
            return false;
        }
        var stalled = loads.awaitProgress(Patience.MAX);
        if (!stalled.isEmpty()) {
            fail("no progress of " + stalled);
        }
        return stalled.isEmpty();
    }

    private boolean awaitHealth() {
        try {
            stage.awaitHealth();
            return true;
        } catch (Exception e) {
            fail(e.toString());
            return false;
        }
    }

    private void fail(String cause) {
        record(new Span(Span.Type.OPERATION, "healing", "the cluster", now(), now(), 0, cause));
    }

    private long now() {
        return Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
    }

    /// The time of day leads to the same moment in the nodes' logs.
    private void say(String text) {
        out.println(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " (" + now() + " ms) " + text);
    }
}
