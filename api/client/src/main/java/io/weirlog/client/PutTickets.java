package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/// Passes the tickets of earlier answers to later puts, so that the broker needs no transaction for them. A ticket
/// serves one put, and a put that fails drops its ticket. Thread-safe.
final class PutTickets {
    private static final int TICKETS_MAX = 1_024;

    private final UnaryCalls calls;
    /// Guarded by this object, as is `count`. No topic has an empty entry.
    private final Map<String, Deque<ByteString>> byTopic = new HashMap<>();

    private int count;

    PutTickets(UnaryCalls calls) {
        this.calls = calls;
    }

    /// @param request has a request id, and no delay
    void put(PutRequest.Builder request, Duration timeout) {
        var method = QueueServiceGrpc.getPutMethod();
        var first = request.setTicket(take(request.getTopic())).build();
        var inDoubt = first.toBuilder().setInDoubt(!first.getTicket().isEmpty()).build();
        var answer = calls.write(method, first, inDoubt, timeout);
        if (answer.getTicketRefused()) {
            answer = calls.call(method, request.setTicket(ByteString.EMPTY).build(), timeout);
        }
        if (!answer.getTicket().isEmpty()) {
            keep(request.getTopic(), answer.getTicket());
        }
    }

    private synchronized ByteString take(String topic) {
        var tickets = byTopic.get(topic);
        if (tickets == null) {
            return ByteString.EMPTY;
        }
        if (tickets.size() == 1) {
            byTopic.remove(topic);
        }
        count--;
        return tickets.pop();
    }

    private synchronized void keep(String topic, ByteString ticket) {
        if (++count > TICKETS_MAX) {
            byTopic.clear();
            count = 1;
        }
        byTopic.computeIfAbsent(topic, name -> new ArrayDeque<>()).push(ticket);
    }
}
