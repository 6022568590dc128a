package io.weirlog.cli.queue;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Starts the jobs' processes, and reaps those that they leave behind. Process 1, as in a container, inherits every
/// orphan. The JVM waits only for the processes that it has started, so the others would fill the process table.
final class Orphans implements AutoCloseable {
    private static final int WNOHANG = 1;
    private static final long PAUSE_MILLIS = 500;

    private final boolean inherits = ProcessHandle.current().pid() == 1;
    private final Thread reaper =
            Thread.ofPlatform().daemon().name("weirlog-orphans").unstarted(this::run);

    /// Reaping one of these would take its exit code from the JVM. The lock covers a start until its entry is here.
    private final Set<Process> started = new HashSet<>();

    Orphans() {
        if (inherits) {
            reaper.start();
        }
    }

    Process start(ProcessBuilder builder) throws IOException {
        if (!inherits) {
            return builder.start();
        }
        synchronized (started) {
            var process = builder.start();
            started.add(process);
            return process;
        }
    }

    @SuppressWarnings("restricted")
    private void run() {
        var linker = Linker.nativeLinker();
        var waitpid = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("waitpid"),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                synchronized (started) {
                    started.removeIf(process -> !process.isAlive());
                    ProcessHandle.current()
                            .children()
                            .filter(child -> started.stream().noneMatch(own -> own.pid() == child.pid()))
                            .forEach(orphan -> reapIfEnded(waitpid, orphan));
                }
            }
        } catch (InterruptedException closed) {
            // The remaining processes end with process 1.
        }
    }

    private static void reapIfEnded(MethodHandle waitpid, ProcessHandle orphan) {
        try {
            var _ = (int) waitpid.invokeExact((int) orphan.pid(), MemorySegment.NULL, WNOHANG);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call waitpid", e);
        }
    }

    @Override
    public void close() {
        reaper.interrupt();
    }
}
