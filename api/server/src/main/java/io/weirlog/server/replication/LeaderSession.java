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

/// The follower's end of the stream to one leader's broker, whatever carries it ([Line]).
///
/// What comes in is told by one thread at a time.
final class LeaderSession implements Outbound<ToLeader> {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderSession.class);

    private final ReplicaTransport.Listener listener;
    private final Line line;
    private final FollowRequests requests;
    private final FollowResponses responses;
    private volatile boolean ended;

    /// Carries what this end says. Calls come one at a time; none comes after the stream has ended.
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

    /// Takes the message over.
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

    /// The leader's broker has sent what cannot be.
    void nonsense(String what) {
        LOG.warn("a leader sent an invalid message: {}", what);
        close("nonsense: " + what);
        listener.ended("the leader sent an invalid message: " + what);
    }

    /// The stream has ended, whoever ended it.
    void ended(String why) {
        ended = true;
        listener.ended(why);
    }
}
