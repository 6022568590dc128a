package io.weirlog.simulation;

import io.weirlog.common.InvariantViolation;
import io.weirlog.replication.core.Bug;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The start of every run. It takes and returns only types of the JDK, so it can be called across class loaders.
public final class SimEntry {
    static final String TRACE = "trace";

    private SimEntry() {}

    /// @param isVaried whether the run has the seed's [Variation]s
    /// @param bug the name of a known bug to put back, which needs patched classes
    /// @param story gets all events
    /// @return how often each case was reached or an ingredient took effect, and the hash of the run under [#TRACE]
    /// @throws AssertionError if an oracle or an invariant of the product is violated
    public static Map<String, Long> run(
            long seed, boolean isVaried, Optional<String> bug, Optional<PrintStream> story) {
        return run(seed, SimPlan.of(seed, isVaried), bug.map(Bug::valueOf), story);
    }

    /// Makes and undoes one mistake, without faults.
    ///
    /// @param mistake see [MistakePlan#parse]
    public static Map<String, Long> mistake(String mistake, long seed, Optional<PrintStream> story) {
        return run(seed, SimPlan.of(seed, MistakePlan.parse(mistake)), Optional.empty(), story);
    }

    private static Map<String, Long> run(long seed, SimPlan plan, Optional<Bug> known, Optional<PrintStream> story) {
        BugInForce.set(known.orElse(null));
        story.ifPresent(_ -> LoggedErrors.logEverything());
        var cluster = new ClusterSim(
                seed, plan, known.<SimSwitches>map(BuggySwitches::new).orElseGet(SimSwitches::new), story);
        try {
            cluster.run();
        } catch (ClusterOracle.Violation | InvariantViolation e) {
            throw new AssertionError(e.getMessage(), e);
        }
        return countsOf(cluster.world);
    }

    /// Runs a seed of [Subject#MIRROR], with the parameters and the results of [#run].
    public static Map<String, Long> mirror(long seed, Optional<String> bug, Optional<PrintStream> story) {
        BugInForce.set(bug.map(Bug::valueOf).orElse(null));
        story.ifPresent(_ -> LoggedErrors.logEverything());
        var world = new SimWorld(seed, story);
        var process = new VirtualRun(world);
        try {
            process.enter(() -> process.run(() -> new MirrorSim().play()));
        } catch (ClusterOracle.Violation | InvariantViolation e) {
            throw new AssertionError(e.getMessage(), e);
        }
        return countsOf(world);
    }

    private static Map<String, Long> countsOf(SimWorld world) {
        var counts = new HashMap<>(world.coverage());
        counts.put("events", world.events());
        counts.put("simulated seconds", world.nowMillis() / 1000);
        counts.put(TRACE, world.traceHash());
        return counts;
    }

    /// Runs a test method, in the copy of its class that this class loader has.
    public static Map<String, Long> test(
            Class<?> type, Method test, List<Object> arguments, long seed, Optional<PrintStream> story) {
        BugInForce.set(null);
        story.ifPresent(_ -> LoggedErrors.logEverything());
        var world = new SimWorld(seed, story);
        var process = new VirtualRun(world);
        process.enter(() -> process.run(() -> VirtualTests.invoke(type, test, arguments)));
        return Map.of(TRACE, world.traceHash());
    }

    /// @param outage the text of an [Outage]
    /// @return the results of [OutageSim#run]
    public static Map<String, Long> outage(String outage, long seed, long faultMillis, Optional<PrintStream> story) {
        BugInForce.set(null);
        story.ifPresent(_ -> LoggedErrors.logEverything());
        return new OutageSim(Outage.parse(outage), seed, faultMillis, story).run();
    }
}
