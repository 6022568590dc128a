package io.weirlog.server.security;

import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ClientIdentity;
import java.time.Clock;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs changes and refusals as JSON lines, through a logger of its own. It never logs records, passwords or tokens.
public final class AuditLog {
    static final String LOGGER = "io.weirlog.trail";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final int ROUTINES_MAX = 10_000;
    private static final long ROUTINE_NANOS = Duration.ofMinutes(1).toNanos();

    private final Clock clock;
    /// When each was last recorded.
    private final LruCache<Routine, Long> routines = new LruCache<>(ROUTINES_MAX);

    private record Routine(String user, String host, String clientId, String call, String subject, boolean done) {}

    public AuditLog(Clock clock) {
        this.clock = clock;
    }

    /// @param what was asked for
    /// @param outcome `refused`, or `observed` if it was allowed all the same
    /// @param leftOut how many lines before this one there was no room for
    void refused(ClientIdentity client, String what, String outcome, long leftOut) {
        var line = line("refusal", client);
        line.addProperty("what", what);
        line.addProperty("outcome", outcome);
        if (leftOut > 0) {
            line.addProperty("left_out", leftOut);
        }
        LOG.info("{}", line);
    }

    /// Somebody asked for a change of the cluster.
    ///
    /// @param call the method's name
    /// @param request what it said, without secrets
    public void change(ClientIdentity client, String call, JsonObject request, Status outcome) {
        var line = line("change", client);
        line.addProperty("what", call);
        line.add("request", request);
        line.addProperty("outcome", outcome.getCode().name());
        if (!outcome.isOk() && outcome.getDescription() != null) {
            line.addProperty("message", outcome.getDescription());
        }
        LOG.info("{}", line);
    }

    /// A change that is recorded at most once a minute.
    ///
    /// @param subject the name of the thing that is changed
    void routineChange(ClientIdentity client, String call, String subject, Message request, Status outcome) {
        var routine = new Routine(
                client.principalName(),
                client.peerHost(),
                ServerProblems.shortened(client.clientId()),
                call,
                ServerProblems.shortened(subject),
                outcome.isOk());
        long now = System.nanoTime();
        if (routines.get(routine).filter(before -> now - before < ROUTINE_NANOS).isEmpty()) {
            routines.put(routine, now);
            change(client, call, RequestSummary.of(request), outcome);
        }
    }

    private JsonObject line(String event, ClientIdentity client) {
        var line = new JsonObject();
        line.addProperty("time", clock.instant().toString());
        line.addProperty("event", event);
        line.addProperty("user", client.principalName());
        line.addProperty("address", client.peerHost());
        if (!client.clientId().isEmpty()) {
            line.addProperty("client_id", client.clientId());
        }
        line.addProperty("listener", client.listener());
        return line;
    }
}
