package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.gson.JsonParser;
import io.grpc.Status;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AlterRulesRequest;
import java.time.Clock;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AuditLogTest {
    private static String line(String user, AlterRulesRequest request) {
        var logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
        var level = logger.getLevel();
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        logger.addAppender(lines);
        try {
            var client = ClientIdentity.at("client", Optional.empty()).provedToBe(user);
            new AuditLog(Clock.systemUTC()).change(client, "AlterRules", RequestSummary.of(request), Status.OK);
            return lines.list.getLast().getFormattedMessage();
        } finally {
            logger.detachAppender(lines);
            logger.setAdditive(true);
            logger.setLevel(level);
        }
    }

    @Test
    void aNameCannotForgeALine() {
        var user = "ann\"}\r\n{\"user\":\"{} ü";
        var line = line(user, AlterRulesRequest.getDefaultInstance());
        assertEquals(1, line.lines().count());
        assertEquals(
                user, JsonParser.parseString(line).getAsJsonObject().get("user").getAsString());
    }

    @Test
    void eachRuleOfARequestIsRecorded() {
        var request = AlterRulesRequest.newBuilder();
        for (int i = 1; i <= 1_000; i++) {
            request.addAdd(AclRule.newBuilder().setPrincipal("user-" + i));
        }
        assertTrue(line("ann", request.build()).contains("user-1000"));
    }
}
