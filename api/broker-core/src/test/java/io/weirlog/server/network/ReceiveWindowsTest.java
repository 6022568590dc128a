package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.wire.GrowingWindow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Netty's flow controller with modelled senders. Each has a clock of its own, and gets credit once in a round trip.
class ReceiveWindowsTest {
    private static final int MIB = 1 << 20;
    private static final int BUDGET_BYTES = 64 * MIB;
    private static final ByteBuf ZEROS = Unpooled.wrappedBuffer(new byte[MIB / 4]);

    private final RequestMemory budget = new RequestMemory(BUDGET_BYTES, BUDGET_BYTES);
    private final List<Sender> senders = new ArrayList<>();

    @AfterEach
    void closedConnectionsReturnTheirMemory() {
        senders.forEach(sender -> sender.channel.finishAndReleaseAll());
        assertEquals(0, budget.bytesInUse());
    }

    @Test
    void aThousandSlowDistantClientsLeaveTheBudgetToAFastOne() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            new Sender(200).send(10, 200 << 10);
        }
        assertEquals(0, budget.bytesInUse());

        var fast = new Sender(200);
        fast.send(6, Integer.MAX_VALUE);
        assertTrue(fast.send(10, Integer.MAX_VALUE) >= 10L * GrowingWindow.BYTES_MAX / 2);
    }

    @Test
    void aThousandDistantClientsThatSlowDownAreNeverPromisedMoreThanTheBudget() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            var sender = new Sender(500);
            assertTrue(sender.send(6, Integer.MAX_VALUE) >= 3 * MIB);
            sender.send(25, 1);
        }

        long promised = senders.stream()
                .mapToLong(sender -> Math.max(0, sender.credit() - MIB))
                .sum();
        assertTrue(promised > BUDGET_BYTES / 4 && promised <= BUDGET_BYTES, promised + " bytes");
    }

    @Test
    void aClientThatSlowsDownReturnsItsMemoryAsItUsesItsCredit() throws Exception {
        var sender = new Sender(200);
        sender.send(10, Integer.MAX_VALUE);
        assertEquals(GrowingWindow.BYTES_MAX - MIB, budget.bytesInUse());

        assertEquals(300L * (100 << 10), sender.send(300, 100 << 10));
        assertEquals(0, budget.bytesInUse());
    }

    @Test
    void aQueueOnASlowLinkDoesNotCountAsDistance() throws Exception {
        var sender = new Sender(10);
        sender.roundTripMillis = 1_000;
        sender.send(20, MIB);

        assertEquals(0, budget.bytesInUse());
    }

    private final class Sender {
        private static final int PING = 6;

        private final Http2ConnectionHandler handler = new Http2ConnectionHandlerBuilder()
                .frameListener(new Http2FrameAdapter())
                .gracefulShutdownTimeoutMillis(0)
                .build();
        private final EmbeddedChannel channel = new EmbeddedChannel(handler);
        private final ChannelHandlerContext context = channel.pipeline().context(handler);
        private final Http2Stream stream;
        private long roundTripMillis;
        private long nowMillis;

        Sender(long roundTripMillis) throws Http2Exception {
            this.roundTripMillis = roundTripMillis;
            senders.add(this);
            ReceiveWindows.install(handler, _ -> budget.of(Optional.empty())::add, () -> nowMillis * 1_000_000);
            var flow = handler.decoder().flowController();
            flow.incrementWindowSize(handler.connection().connectionStream(), MIB - flow.initialWindowSize());
            flow.initialWindowSize(MIB);
            stream = handler.connection().remote().createStream(3, false);
            handler.decoder().frameListener().onSettingsRead(context, new Http2Settings());
            roundTrip();
        }

        int credit() {
            var flow = handler.decoder().flowController();
            return Math.min(
                    flow.windowSize(stream),
                    flow.windowSize(handler.connection().connectionStream()));
        }

        /// Sends up to `bytesMax` in each round trip, and returns the total.
        long send(int roundTrips, int bytesMax) throws Http2Exception {
            var flow = handler.decoder().flowController();
            long sent = 0;
            for (int i = 0; i < roundTrips; i++) {
                for (int left = Math.min(bytesMax, credit()); left > 0; left -= ZEROS.capacity()) {
                    var frame = ZEROS.slice(0, Math.min(left, ZEROS.capacity()));
                    flow.receiveFlowControlledFrame(stream, frame, 0, false);
                    flow.consumeBytes(
                            stream,
                            handler.decoder().frameListener().onDataRead(context, stream.id(), frame, 0, false));
                    sent += frame.capacity();
                }
                roundTrip();
            }
            return sent;
        }

        private void roundTrip() throws Http2Exception {
            nowMillis += roundTripMillis;
            channel.flush();
            for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
                if (frame.getByte(3) == PING) {
                    handler.decoder().frameListener().onPingAckRead(context, frame.getLong(9));
                }
                frame.release();
            }
        }
    }
}
