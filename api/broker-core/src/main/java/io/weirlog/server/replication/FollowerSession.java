package io.weirlog.server.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.FollowResponse;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.replication.link.FollowerStream;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.link.Outbound;
import io.weirlog.replication.link.ToFollower;
import io.weirlog.replication.partition.BadInput;
import io.weirlog.replication.partition.ReplicationStats;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Framed;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The leader's end of the stream to one follower broker, independent of the transport ([Line]).
///
/// Inbound events must be delivered by one thread at a time.
final class FollowerSession implements Outbound<ToFollower> {

    private final Admission admission;
    private final Line line;
    private final FollowRequests requests;
    private final FollowResponses responses;
    private @Nullable FollowerStream stream;
    private volatile boolean ended;

    /// The outbound transport. It is never called concurrently, or after the stream has ended.
    interface Line {
        /// Sends the messages, and closes them even if they cannot be sent.
        void send(List<Framed<FollowResponse>> messages);

        /// Ends the stream with an error that the follower caused.
        void refuse(Problem problem);

        /// Ends the stream. The follower may open a new one.
        void close(String why);
    }

    /// Checks that a new stream comes from a broker of this cluster.
    ///
    /// @param isRegistered whether the metadata know a broker of that id
    record Admission(
            NodeIdentity identity, Predicate<BrokerId> isRegistered, FollowerStreams streams, ReplicationStats stats) {
        /// Counts and returns the problem of a stream's first message, if it has one.
        private Optional<Problem> check(FollowRequest first) {
            var caller = first.getInitial().getCaller();
            var problem = first.hasInitial()
                    ? identity.check(caller)
                    : Optional.of(ServerProblems.invalidRequest("the first message of a stream must be `initial`"));
            var what = "a stream from " + (first.hasInitial() ? "node " + caller.getFromNodeId() : "an unnamed sender");
            if (problem.isPresent()) {
                stats.refuse(BadInput.STREAM, what + ": " + problem.get().getMessage());
                return problem;
            }
            var follower = new BrokerId(caller.getFromNodeId());
            if (identity.relationTo(caller) == MetadataLineage.Relation.DIVERGED) {
                stats.refuse(BadInput.STREAM, what + ", which follows another history of the metadata");
                return Optional.of(
                        ServerProblems.invalidRequest("the two brokers follow different histories of the metadata"));
            }
            if (isRegistered.test(follower)) {
                return Optional.empty();
            }
            stats.refuseIfLasting(BadInput.STREAM, what + ", which is not registered");
            return Optional.of(ServerProblems.invalidRequest(
                    "broker " + follower + " is not registered, as far as this broker knows"));
        }
    }

    FollowerSession(Admission admission, Line line) {
        var aliases = new Aliases();
        this.admission = admission;
        this.line = line;
        this.requests = new FollowRequests(aliases);
        this.responses = new FollowResponses(aliases);
    }

    boolean isAccepted() {
        return stream != null;
    }

    void received(FollowRequest request) {
        if (ended) {
            return;
        }
        if (stream == null) {
            var problem = admission.check(request);
            if (problem.isPresent()) {
                refuse(problem.get());
            } else {
                var follower = new BrokerId(request.getInitial().getCaller().getFromNodeId());
                stream = admission.streams().accept(follower, this);
            }
            return;
        }
        try {
            for (var message : requests.decode(request)) {
                stream.received(message);
            }
        } catch (FollowRequests.Malformed e) {
            nonsense(String.valueOf(e.getMessage()));
        }
    }

    /// Records an invalid message from the follower and ends the stream.
    void nonsense(String what) {
        var sender = stream == null ? "an unnamed sender" : "broker " + stream.follower();
        admission.stats().refuse(BadInput.MESSAGE, "a message from " + sender + ": " + what);
        refuse(ServerProblems.invalidRequest(what));
    }

    private synchronized void refuse(Problem problem) {
        if (!ended) {
            ended();
            line.refuse(problem);
        }
    }

    /// Handles the end of the stream, whichever side ended it.
    void ended() {
        ended = true;
        if (stream != null) {
            admission.streams().ended(stream);
        }
    }

    /// Synchronized because the inbound side may end the stream concurrently.
    @Override
    public synchronized void send(List<ToFollower> messages) {
        var encoded = responses.encode(messages);
        if (ended) {
            encoded.forEach(Framed::close);
        } else {
            line.send(encoded);
        }
    }

    @Override
    public synchronized void close(String why) {
        if (!ended) {
            ended();
            line.close(why);
        }
    }
}
