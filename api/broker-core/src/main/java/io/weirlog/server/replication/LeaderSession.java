package io.weirlog.server.replication;

import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.FollowResponse;
import io.weirlog.replication.link.Outbound;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.link.ToLeader;
import io.weirlog.wire.Framed;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The follower's end of the stream to one leader broker, independent of the transport ([Line]).
///
/// Inbound events must be delivered by one thread at a time.
final class LeaderSession implements Outbound<ToLeader> {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderSession.class);

    private final ReplicaTransport.Listener listener;
    private final Line line;
    private final FollowRequests requests;
    private final FollowResponses responses;
    private volatile boolean ended;

    /// The outbound transport. It is never called concurrently, or after the stream has ended.
    interface Line {
        void send(List<FollowRequest> messages);

        void cancel(String why);
    }

    LeaderSession(ReplicaTransport.Listener listener, Line line) {
        var aliases = new Aliases();
        this.listener = listener;
        this.line = line;
        this.requests = new FollowRequests(aliases);
        this.responses = new FollowResponses(aliases);
    }

    @Override
    public synchronized void send(List<ToLeader> messages) {
        if (!ended) {
            line.send(requests.encode(messages));
        }
    }

    @Override
    public synchronized void close(String why) {
        if (!ended) {
            ended = true;
            line.cancel(why);
        }
    }

    void arriving() {
        listener.arriving();
    }

    /// Decodes and delivers the response, taking ownership of its payload.
    void received(Framed<FollowResponse> response) {
        try {
            var decoded = responses.decode(response);
            if (decoded.isEmpty()) {
                listener.heartbeat();
            }
            decoded.forEach(listener::received);
        } catch (FollowRequests.Malformed e) {
            response.close();
            nonsense(String.valueOf(e.getMessage()));
        }
    }

    /// Logs an invalid message from the leader and ends the stream.
    void nonsense(String what) {
        LOG.warn("a leader sent an invalid message: {}", what);
        close("nonsense: " + what);
        listener.ended("the leader sent an invalid message: " + what);
    }

    /// Handles the end of the stream, whichever side ended it.
    void ended(String why) {
        ended = true;
        listener.ended(why);
    }
}
