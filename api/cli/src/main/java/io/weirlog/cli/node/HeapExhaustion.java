package io.weirlog.cli.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.weirlog.memory.FixedPool;
import io.weirlog.server.config.LoggingFormat;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import picocli.CommandLine.ExitCode;

/// Ends the process of a node whose heap has run out, so that its supervisor starts it again (ADR 117).
///
/// Netty, gRPC, Ratis and the node's own loops catch errors and log them, so this watches the log as well as the
/// threads that die. An error alone proves nothing: one request may have asked for more than the heap, and Ratis passes
/// on the errors of other nodes. So a thread of its own then checks whether the heap stays full.
final class HeapExhaustion extends TurboFilter {
    private static final String MESSAGE = "the heap has run out, so the node ends: raise -Xmx";
    private static final int CAUSES_MAX = 16;
    /// The account lets the state fill 85 %.
    private static final int FULL_PERCENT = 90;

    private static final int LOOKS = 3;
    private static final long WRITE_MILLIS_MAX = 1_000;

    /// Lets the requests end that fill the heap only for a moment.
    static final Duration PAUSE = Duration.ofSeconds(2);

    private final Runnable suspect;

    /// @param suspect runs on the thread that reports a lack of heap, and must neither block nor allocate
    HeapExhaustion(Runnable suspect) {
        this.suspect = suspect;
    }

    /// Returns the thread that examines the heap. It waits without a timeout while nothing is suspected.
    static Thread endProcess(LoggerContext context, LoggingFormat format, Duration pause) {
        var line = (switch (format) {
                    case TEXT -> "weirlog: " + MESSAGE + "\n";
                    case JSON -> "{\"level\":\"ERROR\",\"message\":\"" + MESSAGE + "\"}\n";
                })
                .getBytes(StandardCharsets.UTF_8);
        var farewell = Thread.ofPlatform().daemon().unstarted(() -> System.err.write(line, 0, line.length));
        var isSuspected = new AtomicBoolean();
        long pauseNanos = pause.toNanos();
        // This loads the JDK's classes for a halt, which would need memory later.
        Runtime.getRuntime().removeShutdownHook(farewell);
        var examiner = Thread.ofPlatform().daemon().name("weirlog-heap").start(() -> {
            try {
                awaitExhaustion(isSuspected, pauseNanos);
                // The output may be blocked.
                farewell.start();
                farewell.join(WRITE_MILLIS_MAX);
            } catch (InterruptedException e) {
                return;
            } catch (OutOfMemoryError e) {
                // The node then ends without its message.
            }
            // A graceful stop would need memory. The next start recovers as after a kill.
            Runtime.getRuntime().halt(ExitCode.SOFTWARE);
        });
        Runnable suspect = () -> {
            isSuspected.set(true);
            LockSupport.unpark(examiner);
        };
        var watch = new HeapExhaustion(suspect);
        // A first examination links its classes, which needs memory too.
        watch.check(new OutOfMemoryError("Java heap space"));
        context.addTurboFilter(watch);
        var next = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            watch.check(failure);
            if (next == null) {
                context.getLogger(Logging.class).error("thread {} ended", thread.getName(), failure);
            } else {
                next.uncaughtException(thread, failure);
            }
        });
        return examiner;
    }

    private static void awaitExhaustion(AtomicBoolean isSuspected, long pauseNanos) {
        while (true) {
            if (!isSuspected.getAndSet(false)) {
                LockSupport.park();
            } else if (staysFull(pauseNanos)) {
                return;
            }
        }
    }

    private static boolean staysFull(long pauseNanos) {
        if (!isFull()) {
            return false;
        }
        for (int look = 0; look < LOOKS; look++) {
            long endNanos = System.nanoTime() + (look == 0 ? 0 : pauseNanos);
            while (isFull() && endNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(pauseNanos / 10);
            }
            System.gc();
            if (!isFull()) {
                return false;
            }
        }
        return true;
    }

    private static boolean isFull() {
        var runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory() > FixedPool.HEAP_BYTES / 100 * FULL_PERCENT;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        check(failure);
        if (arguments != null && arguments.length > 0 && arguments[arguments.length - 1] instanceof Throwable last) {
            check(last);
        }
        return FilterReply.NEUTRAL;
    }

    private void check(@Nullable Throwable failure) {
        var cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof OutOfMemoryError && isOfHeap(cause.getMessage())) {
                suspect.run();
                return;
            }
            cause = cause.getCause();
        }
    }

    private static boolean isOfHeap(@Nullable String message) {
        return message != null && (message.startsWith("Java heap space") || message.startsWith("GC overhead limit"));
    }
}
