package io.weirlog.pool;

import io.weirlog.pool.Result.Outcome;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Collects the result of one class, whose tests may run concurrently, and logs the time of each test.
final class ResultListener implements TestExecutionListener {
    private static final int NOTE_LENGTH_MAX = 1000;
    /// A chain of causes may be a cycle.
    private static final int CAUSES_MAX = 20;

    private final String className;
    private final PrintStream log;
    private final Map<TestIdentifier, Long> startNanos = new HashMap<>();
    private final Set<TestSource> methodsRun = new HashSet<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private int passed;

    ResultListener(String className, PrintStream log) {
        this.className = className.substring(className.lastIndexOf('.') + 1);
        this.log = log;
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        startNanos.put(test, System.nanoTime());
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        note(Result.SKIPPED, test, reason);
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        long millis = (System.nanoTime() - Objects.requireNonNull(startNanos.remove(test))) / 1_000_000;
        log.println("=== " + result.getStatus() + " in " + millis + " ms: " + test.getDisplayName());
        switch (result.getStatus()) {
            case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
            case ABORTED -> {
                note(
                        Result.SKIPPED,
                        test,
                        result.getThrowable().map(Throwable::getMessage).orElse("no reason given"));
                return;
            }
            case FAILED -> {
                var failure = result.getThrowable().orElseGet(AssertionError::new);
                failure.printStackTrace(log);
                failures.add(failure);
                note("FAILED ", test, withCauses(failure));
            }
        }
        if (test.isTest()) {
            test.getSource().filter(MethodSource.class::isInstance).ifPresent(methodsRun::add);
        }
    }

    synchronized Result result(int methods) {
        var failed = failures.stream().allMatch(ResultListener::isTimeout) ? Outcome.TIMED_OUT : Outcome.FAILED;
        return new Result(
                failures.isEmpty() ? Outcome.PASSED : failed,
                passed,
                failures.size(),
                methodsRun.size(),
                methods,
                notes);
    }

    /// Recognises the timeouts of the JDK, JUnit, Kafka, gRPC and `Await`. An assertion counts only by its cause, never
    /// by its words.
    static boolean isTimeout(Throwable failure) {
        return causes(failure)
                        .filter(cause -> !(cause instanceof AssertionError))
                        .anyMatch(cause -> cause.getClass().getName().endsWith("TimeoutException")
                                || String.valueOf(cause.getMessage()).startsWith("DEADLINE_EXCEEDED"))
                && Arrays.stream(failure.getSuppressed())
                        .filter(other -> other instanceof AssertionError
                                || other.toString().contains("InvariantViolation"))
                        .allMatch(ResultListener::isTimeout);
    }

    /// A service of continuous integration may keep only the summary, so the note must explain the failure alone.
    private static String withCauses(Throwable failure) {
        return causes(failure).map(Throwable::toString).collect(Collectors.joining("; caused by "));
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    }

    private void note(String verdict, TestIdentifier test, String reason) {
        var method = test.getSource().orElse(null) instanceof MethodSource source ? "#" + source.getMethodName() : "";
        var note = (verdict + className + method + ": " + reason).replaceAll("\\s+", " ");
        notes.add(note.substring(0, Math.min(note.length(), NOTE_LENGTH_MAX)));
    }
}
