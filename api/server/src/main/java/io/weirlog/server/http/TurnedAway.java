package io.weirlog.server.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;

/// Handles a connection that has lost its slot before its request was complete. It answers 429 and discards the input
/// without parsing it. Closing at once would reset the connection, and the client could not know whether its request
/// was carried out.
final class TurnedAway extends ChannelInboundHandlerAdapter {
    private final HttpAnswer refusal;
    private boolean answered;

    private TurnedAway(HttpAnswer refusal) {
        this.refusal = refusal;
    }

    /// Replaces a connection's handlers, except that of TLS.
    ///
    /// @param hasAsked whether a request has begun; otherwise the answer waits for it, and for a TLS handshake
    static void takeOver(Channel channel, boolean hasAsked, HttpAnswer refusal) {
        var handler = new TurnedAway(refusal);
        var pipeline = channel.pipeline().addLast(handler);
        pipeline.remove(HttpConnection.class);
        pipeline.remove(HttpServerCodec.class); // The next handler gets the bytes that it has not decoded.
        channel.config().setAutoRead(true).setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        if (hasAsked) {
            handler.answer(pipeline.lastContext());
        }
    }

    private static byte[] encoded(HttpAnswer answer) {
        var head = new StringBuilder("HTTP/1.1 429 Too Many Requests\r\nConnection: close\r\n");
        head.append("Content-Type: " + answer.type() + "\r\n");
        head.append("Content-Length: " + answer.body().size() + "\r\n");
        answer.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        return (head + "\r\n" + answer.body().toStringUtf8()).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        ReferenceCountUtil.release(bytes);
        answer(context);
    }

    private void answer(ChannelHandlerContext context) {
        if (!answered) {
            answered = true;
            var _ = context.writeAndFlush(Unpooled.wrappedBuffer(encoded(refusal)));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        var _ = context.close();
    }
}
