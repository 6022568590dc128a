package io.weirlog.server.replication;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.Channel;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.FollowResponse;
import io.weirlog.internal.v1.ReplicationServiceGrpc;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.partition.ReplicationStats;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.tls.RawStreams;
import io.weirlog.v1.Problem;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.function.Predicate;

/// The leaders' end of the streams between brokers: `weirlog.internal.v1.ReplicationService`, and the same messages
/// in frames ([FrameChannel]). Its calls never block, so they stay on the network's threads.
public final class ReplicationApi {
    private final FollowerSession.Admission admission;
    private final StreamThreads threads;

    /// @param isRegistered whether the metadata know a broker of that id
    public ReplicationApi(
            NodeIdentity identity,
            Predicate<BrokerId> isRegistered,
            FollowerStreams streams,
            ReplicationStats stats,
            StreamThreads threads) {
        this.threads = threads;
        this.admission = new FollowerSession.Admission(identity, isRegistered, streams, stats);
    }

    public ServerServiceDefinition definition(BufferSource buffers) {
        return new ServiceBuilder(ReplicationServiceGrpc.getServiceDescriptor())
                .add(FollowMethod.of(buffers), ServerCalls.asyncBidiStreamingCall(this::follow))
                .build();
    }

    private StreamObserver<FollowRequest> follow(StreamObserver<Framed<FollowResponse>> responses) {
        return new Call((ServerCallStreamObserver<Framed<FollowResponse>>) responses);
    }

    /// Takes over a follower's framed connection. Must be called on the connection's thread.
    ///
    /// @param read the bytes already read from the connection
    public void follow(Channel connection, Object read) {
        if (threads.areClosing()) {
            FollowerFrames.turnAway(connection, read);
        } else {
            threads.adopt(connection, read, () -> FollowerFrames.begin(connection, admission));
        }
    }

    /// Returns the dispatcher of framed connections. It rejects them until the node serves this API.
    public static RawStreams streams() {
        return new RawStreams(FrameChannel.FIRST_BYTE, FollowerFrames::turnAway);
    }

    /// A stream that is a gRPC call. A follower of 0.6.0 makes one after a framed stream that ended without an answer.
    private final class Call implements StreamObserver<FollowRequest>, FollowerSession.Line {
        private final ServerCallStreamObserver<Framed<FollowResponse>> call;
        private final FollowerSession session;

        Call(ServerCallStreamObserver<Framed<FollowResponse>> call) {
            this.call = call;
            this.session = new FollowerSession(admission, this);
            call.setOnCancelHandler(session::ended);
        }

        @Override
        public void onNext(FollowRequest request) {
            session.received(request);
        }

        @Override
        public void onError(Throwable failure) {
            session.ended();
        }

        @Override
        public void onCompleted() {
            session.close("the follower has ended it");
        }

        @Override
        public void send(List<Framed<FollowResponse>> messages) {
            for (var message : messages) {
                if (call.isCancelled()) {
                    message.close();
                } else {
                    call.onNext(message);
                }
            }
        }

        @Override
        public void refuse(Problem problem) {
            call.onError(Problems.toStatus(problem));
        }

        @Override
        public void close(String why) {
            if (!call.isCancelled()) {
                call.onError(Status.UNAVAILABLE.withDescription(why).asRuntimeException());
            }
        }
    }
}
