package io.weirlog.cli.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.weirlog.server.config.LoggingFormat;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import picocli.CommandLine.ExitCode;

/// Ends the process of a node whose heap has run out, because any of its threads may have lost its work (ADR 117).
///
/// Netty, gRPC, Ratis and the node's own loops catch errors and log them, so this watches the log as well as the
/// threads that die. A lack of direct memory or of threads passes, and ends nothing.
final class HeapExhaustion extends TurboFilter {
    private static final String MESSAGE = "the heap has run out, so the node ends: raise -Xmx";
    private static final int CAUSES_MAX = 16;

    private final Runnable end;

    HeapExhaustion(Runnable end) {
        this.end = end;
    }

    /// Halts, because a graceful stop would need memory. The next start recovers as after a kill.
    static void endProcess(LoggerContext context, LoggingFormat format) {
        var line = (switch (format) {
                    case TEXT -> "weirlog: " + MESSAGE + "\n";
                    case JSON -> "{\"level\":\"ERROR\",\"message\":\"" + MESSAGE + "\"}\n";
                })
                .getBytes(StandardCharsets.UTF_8);
        var watch = new HeapExhaustion(() -> {
            try {
                System.err.write(line, 0, line.length);
            } finally {
                Runtime.getRuntime().halt(ExitCode.SOFTWARE);
            }
        });
        // A first call links its classes, which needs memory too.
        watch.check(new OutOfMemoryError(""));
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
                end.run();
                return;
            }
            cause = cause.getCause();
        }
    }

    private static boolean isOfHeap(@Nullable String message) {
        return message != null && (message.startsWith("Java heap space") || message.startsWith("GC overhead limit"));
    }
}
