package io.weirlog.simulation;

import io.weirlog.replication.core.Bug;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/// The result of one seed. This is the only caller of [SimEntry], and chooses the classes that it runs in.
/// A caller must hold no monitor: a fiber that waits would take it along, which can crash the JVM.
///
/// @param counts empty if it failed
record SimRun(Map<String, Long> counts, Optional<Throwable> failure) {
    private static final ClassLoader SOUND = new PatchedClasses(List.of(), Map.of());
    private static final ClassLoader BUGGY = BugPatches.classes();

    static {
        // While one thread initializes the logging, other threads would get a substitute.
        var _ = LoggerFactory.getILoggerFactory();
    }

    static SimRun of(long seed) {
        return ofSweep(seed, Optional.empty());
    }

    static SimRun told(long seed, PrintStream story) {
        return ofSweep(seed, Optional.of(story));
    }

    private static SimRun ofSweep(long seed, Optional<PrintStream> story) {
        return Subject.of(seed) == Subject.MIRROR
                ? enter(SOUND, "mirror", seed, Optional.empty(), story)
                : run(SOUND, seed, true, Optional.empty(), story);
    }

    /// Uses the patched classes even without a bug, so that a search loads and compiles the product only once.
    static SimRun patched(long seed, boolean isVaried, Optional<Bug> bug) {
        return run(BUGGY, seed, isVaried, bug, Optional.empty());
    }

    static SimRun patchedMirror(long seed, Optional<Bug> bug) {
        return enter(BUGGY, "mirror", seed, bug.map(Bug::name), Optional.empty());
    }

    static SimRun outage(Outage outage, long seed, long faultMillis, Optional<PrintStream> story) {
        return enter(SOUND, "outage", outage.toString(), seed, faultMillis, story);
    }

    /// @param test a method of a class with [VirtualTime]
    static SimRun test(Class<?> type, Method test, List<Object> arguments, long seed, Optional<PrintStream> story) {
        return enter(SOUND, "test", type, test, arguments, seed, story);
    }

    /// @param mistake the names of a route and of traits
    static SimRun mistake(String mistake, long seed, Optional<PrintStream> story) {
        return enter(SOUND, "mistake", mistake, seed, story);
    }

    private static SimRun run(
            ClassLoader classes, long seed, boolean isVaried, Optional<Bug> bug, Optional<PrintStream> story) {
        return enter(classes, "run", seed, isVaried, bug.map(Bug::name), story);
    }

    @SuppressWarnings("unchecked")
    private static SimRun enter(ClassLoader classes, String method, Object... arguments) {
        try {
            var counts = Stream.of(Class.forName(SimEntry.class.getName(), true, classes)
                            .getMethods())
                    .filter(each -> each.getName().equals(method))
                    .findFirst()
                    .orElseThrow()
                    .invoke(null, arguments);
            return new SimRun((Map<String, Long>) counts, Optional.empty());
        } catch (InvocationTargetException e) {
            return failed(e.getTargetException());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the simulator cannot be loaded", e);
        }
    }

    static SimRun failed(Throwable failure) {
        return new SimRun(Map.of(), Optional.of(failure));
    }

    /// Runs a seed twice, and fails if the runs differ.
    static SimRun twice(long seed) {
        var first = of(seed);
        return first.failure.isPresent() || first.equals(of(seed))
                ? first
                : failed(new AssertionError("the second run differs"));
    }
}
