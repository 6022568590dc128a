package io.weirlog.server.replication;

import com.google.protobuf.CodedInputStream;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.util.ReferenceCountUtil;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.FollowResponse;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Framed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The leader's end of a stream in frames.
final class FollowerFrames implements FrameChannel.Peer, FollowerSession.Line {
    /// Acknowledgements of [FollowRequests#TOGETHER_MAX] partitions take a fraction of this limit.
    private static final int REQUEST_BYTES_MAX = 1 << 20;

    /// The first frame has a small limit, because anybody can connect and claim to be a follower.
    private static final int INITIAL_BYTES_MAX = 4 << 10;

    private static final int INITIAL_SECONDS_MAX = 10;

    private final FrameChannel frames = new FrameChannel(this);
    private final FollowerSession session;

    private FollowerFrames(FollowerSession.Admission admission) {
        this.session = new FollowerSession(admission, this);
    }

    static void begin(Channel connection, FollowerSession.Admission admission) {
        var follower = new FollowerFrames(admission);
        follower.frames.use(connection, INITIAL_BYTES_MAX);
        var _ = connection
                .eventLoop()
                .schedule(
                        () -> {
                            if (!follower.session.isAccepted()) {
                                var _ = connection.close();
                            }
                        },
                        INITIAL_SECONDS_MAX,
                        TimeUnit.SECONDS);
    }

    /// Rejects a connection while this broker is starting or stopping. The follower will reconnect.
    static void turnAway(Channel connection, Object read) {
        ReferenceCountUtil.release(read);
        var frames = new FrameChannel(new FrameChannel.Peer() {
            @Override
            public void received(ByteBuf message) {
                message.release();
            }

            @Override
            public void nonsense(String what) {
                // The connection is being rejected anyway.
            }

            @Override
            public void ended(String why) {
                // No session exists, so there is nothing to clean up.
            }
        });
        frames.use(connection, INITIAL_BYTES_MAX);
        frames.close("the broker is starting or stopping");
    }

    @Override
    public void received(ByteBuf message) {
        try {
            boolean wasAccepted = session.isAccepted();
            session.received(FollowRequest.parseFrom(CodedInputStream.newInstance(message.nioBuffer())));
            if (!wasAccepted && session.isAccepted()) {
                frames.limit(REQUEST_BYTES_MAX);
            }
        } catch (IOException e) {
            session.nonsense("the message is not valid protobuf: " + e.getMessage());
        } finally {
            message.release();
        }
    }

    @Override
    public void nonsense(String what) {
        session.nonsense(what);
    }

    @Override
    public void ended(String why) {
        session.ended();
    }

    @Override
    public void send(List<Framed<FollowResponse>> messages) {
        var rest = new ArrayDeque<>(messages);
        try {
            for (var message = rest.peek(); message != null; message = rest.peek()) {
                frames.send(encoded(message));
                rest.remove();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the log cannot be read for a follower", e);
        } finally {
            rest.forEach(Framed::close);
        }
        frames.flush();
    }

    private static ByteBuf encoded(Framed<FollowResponse> message) throws IOException {
        try (var encoded = FollowMethod.RESPONSES.encode(message)) {
            var frame = FrameChannel.frame(encoded.length());
            try {
                encoded.copyTo(frame.nioBuffer(frame.writerIndex(), encoded.length()));
            } catch (IOException | RuntimeException e) {
                frame.release();
                throw e;
            }
            return frame.writerIndex(frame.writerIndex() + encoded.length());
        }
    }

    @Override
    public void refuse(Problem problem) {
        frames.close(problem.getMessage());
    }

    @Override
    public void close(String why) {
        frames.close(why);
    }
}
