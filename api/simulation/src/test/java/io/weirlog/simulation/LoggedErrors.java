package io.weirlog.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.weirlog.common.InvariantViolation;
import io.weirlog.log.fault.CrashException;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// What the code under test logs: said as part of a verbose run, and errors of the program kept for the simulator,
/// which fails because of them.
final class LoggedErrors extends AppenderBase<ILoggingEvent> {
    private static final int FRAMES_MAX = 12;
    private static final ThreadLocal<@Nullable SimWorld> WORLD = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable String> FIRST = new ThreadLocal<>();

    static {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        var appender = new LoggedErrors();
        appender.setContext(context);
        appender.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    }

    /// The run that this thread is at.
    static void during(@Nullable SimWorld world) {
        WORLD.set(world);
        FIRST.remove();
    }

    static Optional<SimWorld> world() {
        return Optional.ofNullable(WORLD.get());
    }

    /// From now on runs that tell their story tell what is logged, too.
    static void logEverything() {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.INFO);
    }

    /// Throws if something was logged that only a bug can cause.
    static void check() {
        var first = FIRST.get();
        if (first != null) {
            FIRST.remove();
            throw new ClusterOracle.Violation("logged: " + first);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        var world = WORLD.get();
        if (world == null) {
            return;
        }
        world.say(() -> event.getLevel() + " " + event.getFormattedMessage() + causeOf(event));
        if (event.getLevel().isGreaterOrEqual(Level.ERROR)
                && event.getThrowableProxy() instanceof ThrowableProxy proxy
                && isBug(proxy.getThrowable())
                && FIRST.get() == null) {
            FIRST.set(event.getFormattedMessage() + ": " + proxy.getThrowable() + " at "
                    + (proxy.getThrowable().getStackTrace().length > 0
                            ? proxy.getThrowable().getStackTrace()[0]
                            : "?"));
        }
    }

    private static String causeOf(ILoggingEvent event) {
        if (!(event.getThrowableProxy() instanceof ThrowableProxy proxy)) {
            return "";
        }
        var thrown = proxy.getThrowable();
        return ": " + thrown + " at "
                + Stream.of(thrown.getStackTrace()).limit(FRAMES_MAX).toList();
    }

    /// Disks fail in many ways; nothing else throws.
    private static boolean isBug(Throwable thrown) {
        for (var cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof CrashException || cause instanceof SimLife.Over) {
                return false;
            }
        }
        return thrown instanceof InvariantViolation || thrown instanceof RuntimeException || thrown instanceof Error;
    }
}
