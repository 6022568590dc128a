package io.weirlog.client;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logger of code that may run on a producer's thread or a network thread, or under a lock that those need.
///
/// An appender may write to Weirlog, and wait for those threads while it holds its own lock. If they logged directly,
/// they would wait for that lock, and nothing would time out. So one further thread calls the appenders.
final class DeferredLog {
    private static final int MESSAGES_MAX = 1_000;
    private static final int IDLE_SECONDS_MAX = 10;
    private static final int DRAIN_SECONDS_MAX = 2;
    private static final AtomicLong DROPPED = new AtomicLong();
    private static final ThreadPoolExecutor WRITER = new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS_MAX,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MESSAGES_MAX),
            Writer::new,
            (message, executor) -> DROPPED.incrementAndGet());

    private final Logger logger;

    /// A program may exit without closing its client, so a shutdown hook waits for this thread. The hook ends with the
    /// thread, or it would keep the library's classes loaded.
    private static final class Writer extends Thread {
        private final Thread atExit = new Thread(DeferredLog::drain, "weirlog-log-exit");

        Writer(Runnable task) {
            super(task, "weirlog-log");
            setDaemon(true);
            changeHooks(() -> Runtime.getRuntime().addShutdownHook(atExit));
        }

        @Override
        public void run() {
            try {
                super.run();
            } finally {
                changeHooks(() -> Runtime.getRuntime().removeShutdownHook(atExit));
            }
        }

        private static void changeHooks(Runnable change) {
            try {
                change.run();
            } catch (IllegalStateException | SecurityException e) {
                // The JVM is exiting, or forbids hooks. Closing the client still waits for the messages.
            }
        }
    }

    DeferredLog(Class<?> owner) {
        logger = LoggerFactory.getLogger(owner);
    }

    void debug(String format, @Nullable Object... arguments) {
        defer(logger.isDebugEnabled(), () -> logger.debug(format, arguments));
    }

    void info(String format, @Nullable Object... arguments) {
        defer(logger.isInfoEnabled(), () -> logger.info(format, arguments));
    }

    void warn(String format, @Nullable Object... arguments) {
        defer(logger.isWarnEnabled(), () -> logger.warn(format, arguments));
    }

    void error(String format, @Nullable Object... arguments) {
        defer(logger.isErrorEnabled(), () -> logger.error(format, arguments));
    }

    private void defer(boolean enabled, Runnable message) {
        if (!enabled) {
            return;
        }
        if (Thread.currentThread() instanceof Writer) {
            message.run(); // The appender must see that it has caused this message, or it would cause them for ever.
            return;
        }
        WRITER.execute(() -> {
            message.run();
            var dropped = DROPPED.getAndSet(0);
            if (dropped > 0) {
                logger.warn("{} messages of the client were dropped, because the log is too slow", dropped);
            }
        });
    }

    /// Gives the waiting messages a moment, because the program may be about to exit.
    static void drain() {
        if (WRITER.getPoolSize() > 0 && !(Thread.currentThread() instanceof Writer)) {
            var written = new CountDownLatch(1);
            WRITER.execute(written::countDown);
            try {
                var unused = written.await(DRAIN_SECONDS_MAX, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
