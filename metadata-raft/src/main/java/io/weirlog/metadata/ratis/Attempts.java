package io.weirlog.metadata.ratis;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientRequest;

/// Tracks this node's commands in flight, and which of them have been appended to the log.
///
/// Ratis answers "not the leader" both to a command that it rejected and to one that it appended before stepping down.
/// Only the first is certain not to be applied. The state machine sees every append, so it can distinguish the two.
final class Attempts {
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final ConcurrentHashMap<Long, Boolean> appendedByCallId = new ConcurrentHashMap<>();

    ClientId clientId() {
        return clientId;
    }

    /// Begins an attempt; [#end] must follow.
    long begin() {
        long callId = callIds.incrementAndGet();
        appendedByCallId.put(callId, false);
        return callId;
    }

    void appending(RaftClientRequest request) {
        if (request.getClientId().equals(clientId)) {
            appendedByCallId.replace(request.getCallId(), true);
        }
    }

    /// Ends the attempt, and returns whether it reached the log.
    boolean end(long callId) {
        return Boolean.TRUE.equals(appendedByCallId.remove(callId));
    }
}
