package io.weirlog.cli.node;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.jul.LevelChangePropagator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.Loggers;
import io.weirlog.server.config.LoggingFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/// Sends all logs to logback, and configures it for a node. For other commands, [DefaultLogging] keeps it quiet.
public final class Logging {
    private static final int TRAIL_FILES_MAX = 9;
    private static final long TRAIL_FILE_BYTES_MAX = 100L << 20;
    private static final Logger LOG = LoggerFactory.getLogger(Logging.class);

    /// False if a program runs commands in its own JVM, which a node must not end.
    private static volatile boolean ownsProcess;

    private Logging() {}

    /// Redirects `java.util.logging`, which gRPC uses, to logback.
    public static void install() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    /// Lets the nodes of this process end it when their heap has run out.
    public static void ownProcess() {
        ownsProcess = true;
    }

    /// Configures logging for a process that runs nodes.
    ///
    /// @param node the node's id, if the process runs only one node
    static void ofNode(LoggingFormat format, OptionalInt node, List<LiveConfig> configs) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            // A user's own logback file takes precedence.
            boolean chosenElsewhere = System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null;
            if (format == LoggingFormat.JSON && !chosenElsewhere) {
                toJson(context, node);
            }
            if (!chosenElsewhere) {
                decouple(context);
            }
            context.getLogger("io.grpc").setLevel(Level.WARN);
            // The JDK's loggers, which gRPC uses, have levels of their own.
            var propagator = new LevelChangePropagator();
            propagator.setContext(context);
            context.addListener(propagator);
            LoggerLevels.follow(context, configs);
            if (ownsProcess) {
                var _ = HeapExhaustion.endProcess(context, format, HeapExhaustion.PAUSE);
            }
        }
    }

    private static void decouple(LoggerContext context) {
        context.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders().forEachRemaining(appender -> {
            if (appender instanceof ConsoleAppender<?> console
                    && !(console.getOutputStream() instanceof AsyncLogOutput)) {
                var output = new AsyncLogOutput(console.getOutputStream());
                console.setOutputStream(output);
                Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(output::drain));
            }
        });
    }

    /// Sends the audit trail to a file, and the changes beyond a user's budget to `FILE.excess`.
    static void trail(Path file) throws CommandFailed {
        toRollingFile(Loggers.TRAIL, file);
        // A pipe, a device or a link such as /dev/stdout has no place for a second file.
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            try {
                toRollingFile(Loggers.TRAIL_EXCESS, Path.of(file + ".excess"));
            } catch (CommandFailed e) {
                LOG.warn("{}; one user's changes can therefore fill {}", e.getMessage(), file);
            }
        }
    }

    /// A full file becomes `FILE.1.gz`, and the oldest such file is deleted.
    private static void toRollingFile(String logger, Path file) throws CommandFailed {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return;
        }
        try (var _ = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            // Only check that the file is writable, because logback would fail silently.
        } catch (IOException e) {
            throw new CommandFailed("cannot write " + file + " (auth.trail.file): " + e, e);
        }
        var encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%msg%n");
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.start();
        var appender = new AuditLogAppender();
        appender.setContext(context);
        appender.setName(logger);
        appender.setFile(file.toString());
        appender.setEncoder(encoder);
        var names = new FixedWindowRollingPolicy();
        names.setContext(context);
        names.setParent(appender);
        names.setFileNamePattern(file + ".%i.gz");
        names.setMinIndex(1);
        names.setMaxIndex(TRAIL_FILES_MAX);
        names.start();
        var size = new SizeBasedTriggeringPolicy<ILoggingEvent>();
        size.setMaxFileSize(new FileSize(TRAIL_FILE_BYTES_MAX));
        size.setContext(context);
        size.start();
        appender.setRollingPolicy(names);
        appender.setTriggeringPolicy(size);
        appender.start();
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(appender::drain));
        var trail = context.getLogger(logger);
        trail.setAdditive(false);
        trail.addAppender(appender);
    }

    /// Sends all logs, including uncaught exceptions, to standard output as JSON.
    private static void toJson(LoggerContext context, OptionalInt node) {
        var encoder = new JsonLogEncoder(node);
        encoder.setContext(context);
        encoder.start();
        var appender = new ConsoleAppender<ILoggingEvent>();
        appender.setContext(context);
        appender.setName("JSON");
        appender.setTarget(ConsoleTarget.SystemOut.getName());
        appender.setEncoder(encoder);
        appender.start();
        var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.addAppender(appender);
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, failure) -> LOG.error("thread {} ended", thread.getName(), failure));
    }
}
