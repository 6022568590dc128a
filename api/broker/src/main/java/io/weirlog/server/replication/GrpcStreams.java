package io.weirlog.server.replication;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.FollowResponse;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.replication.link.Outbound;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.link.ToLeader;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.Framed;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Opens streams to leaders as gRPC calls, where framed streams cannot be used. Each stream has its own connection,
/// which closes with it, for two reasons:
///
/// - Records on their way to one leader's followers must not hold up heartbeats.
/// - A leader whose machine vanished does not close its connection, and TCP keeps that for up to a quarter of an
///   hour. The next stream has to connect anew, to the address that the broker has by then.
final class GrpcStreams implements AutoCloseable {
    private static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;
    private static final long CLOSE_WAIT_SECONDS = 2;

    private final NodeTls tls;
    private final int messageBytesMax;
    private final MethodDescriptor<FollowRequest, Framed<FollowResponse>> follow;
    private final Set<ManagedChannel> channels = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /// @param messageBytesMax the largest message from a leader: a batch of the largest size and its envelope
    GrpcStreams(NodeTls tls, int messageBytesMax, BufferSource buffers) {
        this.tls = tls;
        this.messageBytesMax = messageBytesMax;
        this.follow = FollowMethod.of(buffers);
    }

    /// Opens a stream to the broker at that address.
    ///
    /// @param initial the first message to send
    Outbound<ToLeader> connect(Endpoint address, FollowRequest initial, ReplicaTransport.Listener listener) {
        var channel = open(address);
        channels.add(channel);
        if (closed) {
            drop(channel);
        }
        var stream = new Stream(listener, channel);
        var options = CallOptions.DEFAULT.withStreamTracerFactory(new Arrivals(stream.session));
        ClientCalls.asyncBidiStreamingCall(channel.newCall(follow, options), stream);
        stream.send(List.of(initial));
        return stream.session;
    }

    private ManagedChannel open(Endpoint address) {
        return tls.channel(address)
                .userAgent("weirlog-replica")
                // The callbacks only pass messages on.
                .directExecutor()
                .maxInboundMessageSize(messageBytesMax)
                .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
                .disableRetry()
                .build();
    }

    private void drop(ManagedChannel channel) {
        channels.remove(channel);
        channel.shutdownNow();
    }

    @Override
    public void close() {
        closed = true;
        var open = List.copyOf(channels);
        open.forEach(ManagedChannel::shutdownNow);
        try {
            for (var channel : open) {
                channel.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class Arrivals extends ClientStreamTracer.Factory {
        private final LeaderSession session;

        Arrivals(LeaderSession session) {
            this.session = session;
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void inboundWireSize(long bytes) {
                    if (bytes > 0) {
                        session.arriving();
                    }
                }
            };
        }
    }

    private final class Stream
            implements ClientResponseObserver<FollowRequest, Framed<FollowResponse>>, LeaderSession.Line {
        private final ManagedChannel channel;
        private final LeaderSession session;
        private @Nullable ClientCallStreamObserver<FollowRequest> call;

        Stream(ReplicaTransport.Listener listener, ManagedChannel channel) {
            this.channel = channel;
            this.session = new LeaderSession(listener, this);
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<FollowRequest> started) {
            call = started;
        }

        private ClientCallStreamObserver<FollowRequest> call() {
            if (call == null) {
                throw new IllegalStateException("the call has not begun");
            }
            return call;
        }

        @Override
        public void send(List<FollowRequest> messages) {
            messages.forEach(call()::onNext);
        }

        @Override
        public void cancel(String why) {
            call().cancel(why, null);
            drop(channel);
        }

        @Override
        public void onNext(Framed<FollowResponse> response) {
            session.received(response);
        }

        @Override
        public void onError(Throwable failure) {
            drop(channel);
            session.ended(String.valueOf(failure.getMessage()));
        }

        @Override
        public void onCompleted() {
            drop(channel);
            session.ended("the leader has ended it");
        }
    }
}
