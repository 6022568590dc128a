package io.weirlog.cli.node;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.List;
import org.slf4j.Logger;

/// Sends warnings to standard error, so that results can be piped. Logback finds this class as a service. Parsing an
/// XML file instead would take a fifth of a short command's time.
public final class DefaultLogging extends ContextAwareBase implements Configurator {
    private static final List<String> ERRORS_ONLY = List.of(
            // A command says in one line of its own why it could not reach a broker.
            "io.grpc",
            "org.apache.kafka",
            // These warn many times a second while another node is away.
            "org.apache.ratis.grpc",
            "io.grpc.internal.ManagedChannelImpl",
            // With a stack trace for each bad request, anybody could fill the log.
            "io.grpc.netty.NettyServerHandler",
            "io.grpc.netty.NettyServerStream");

    /// A program's own logback file takes precedence.
    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
                || DefaultLogging.class.getResource("/" + ClassicConstants.TEST_AUTOCONFIG_FILE) != null
                || DefaultLogging.class.getResource("/" + ClassicConstants.AUTOCONFIG_FILE) != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        applyTo(logs);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    static void applyTo(LoggerContext logs) {
        var encoder = new TextLogEncoder();
        encoder.setContext(logs);
        encoder.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{30} - %msg%n");
        encoder.start();
        var appender = new ConsoleAppender<ILoggingEvent>();
        appender.setContext(logs);
        appender.setName("STDERR");
        appender.setTarget(ConsoleTarget.SystemErr.getName());
        appender.setEncoder(encoder);
        appender.start();
        var root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(appender);
        ERRORS_ONLY.forEach(name -> logs.getLogger(name).setLevel(Level.ERROR));
    }
}
