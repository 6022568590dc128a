package io.weirlog.scheduler;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Counts and logs the failures of all tasks of one name. Nodes in one process share the counts, like the JVM's
/// metrics.
public final class TaskFailures {
    /// The JDK's logger spares clients a dependency. The command `weirlog` routes it to the node's log.
    private static final System.Logger LOG = System.getLogger(TaskFailures.class.getName());

    private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final Map<String, TaskFailures> BY_NAME = new ConcurrentHashMap<>();

    private final String name;
    private long count;
    private long loggedNanos;

    private TaskFailures(String name) {
        this.name = name;
    }

    /// Returns an entry for each task that has been scheduled, even if it never failed.
    public static List<TaskFailures> all() {
        return List.copyOf(BY_NAME.values());
    }

    public String name() {
        return name;
    }

    public synchronized long count() {
        return count;
    }

    static TaskFailures register(String name) {
        return BY_NAME.computeIfAbsent(name, TaskFailures::new);
    }

    /// Never throws. The simulator replaces this method with one that does.
    static void report(String name, Throwable failure) {
        try {
            var failures = register(name);
            if (failures.add(System.nanoTime())) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "the periodic task " + name + " failed (failures so far: " + failures.count() + ")",
                        failure);
            }
        } catch (RuntimeException | Error ignored) {
            // Logging needs memory too, and its failure must not end the task.
        }
    }

    /// Counts a failure, and returns whether to log it.
    private synchronized boolean add(long nowNanos) {
        count++;
        if (count > 1 && nowNanos - loggedNanos < LOG_PAUSE_NANOS) {
            return false;
        }
        loggedNanos = nowNanos;
        return true;
    }
}
