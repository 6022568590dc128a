package io.weirlog.server.security;

import com.google.gson.JsonObject;
import io.weirlog.common.SafeText;
import io.weirlog.server.request.ClientIdentity;
import java.time.Instant;
import java.util.function.Consumer;

/// Something that the audit trail records. Its line is built only if it is written.
///
/// @param name the field `event`
/// @param category the key under which a dropped event is counted; never text from a client
/// @param heapBytes about how much memory it retains
/// @param details adds the event-specific fields
record AuditEvent(
        Instant time,
        String name,
        String category,
        ClientIdentity client,
        long heapBytes,
        Consumer<JsonObject> details) {
    /// Returns the event-specific fields.
    JsonObject fields() {
        var fields = new JsonObject();
        details.accept(fields);
        return fields;
    }

    /// @param count how many equal events the line stands for
    /// @param leftOut how many events of the user were dropped since its last line
    String line(long count, long leftOut) {
        var line = new JsonObject();
        line.addProperty("time", time.toString());
        line.addProperty("event", name);
        line.addProperty("user", client.principalName());
        if (client.hasAdminToken()) {
            line.addProperty("admin_token", true);
        }
        line.addProperty("address", client.peerHost());
        if (!client.clientId().isEmpty()) {
            line.addProperty("client_id", client.clientId());
        }
        line.addProperty("listener", client.listener());
        details.accept(line);
        if (count > 1) {
            line.addProperty("count", count);
        }
        if (leftOut > 0) {
            line.addProperty("left_out", leftOut);
        }
        return SafeText.ofJson(line.toString());
    }
}
