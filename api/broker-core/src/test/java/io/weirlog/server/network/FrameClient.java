package io.weirlog.server.network;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/// An HTTP/2 client with one call, whose test chooses the frame size and each step of the window.
final class FrameClient implements AutoCloseable {
    private static final int STREAM = 1;

    private final Socket socket;
    private final DataInputStream in;
    private final int frameBytesMax;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    /// Calls a method with an empty request and a closed window.
    FrameClient(int port, String method, int frameBytesMax) throws IOException {
        this.frameBytesMax = frameBytesMax;
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        var settings = ByteBuffer.allocate(12);
        settings.putChar(Http2CodecUtil.SETTINGS_MAX_FRAME_SIZE).putInt(frameBytesMax);
        settings.putChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE).putInt(0);
        send(Http2FrameTypes.SETTINGS, 0, 0, settings.array());
        send(Http2FrameTypes.WINDOW_UPDATE, 0, 0, number(1 << 30));
        var headers = new ByteArrayOutputStream();
        for (var header : List.of(
                ":method POST",
                ":scheme http",
                ":path /" + method,
                "te trailers",
                "content-type application/grpc",
                "grpc-accept-encoding gzip")) {
            headers.write(0);
            for (var text : header.split(" ", 2)) {
                headers.write(text.length());
                headers.writeBytes(text.getBytes(US_ASCII));
            }
        }
        send(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, STREAM, headers.toByteArray());
        send(Http2FrameTypes.DATA, Http2Flags.END_STREAM, STREAM, new byte[5]);
    }

    private static byte[] number(int value) {
        return ByteBuffer.allocate(4).putInt(value).array();
    }

    private void send(byte type, int flags, int stream, byte[] payload) throws IOException {
        var frame = ByteBuffer.allocate(Http2CodecUtil.FRAME_HEADER_LENGTH + payload.length);
        frame.putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload);
        socket.getOutputStream().write(frame.array());
    }

    /// Opens the window by some bytes and receives them. Returns false if the call ended before.
    boolean receive(int bytes) throws IOException {
        send(Http2FrameTypes.WINDOW_UPDATE, 0, STREAM, number(bytes));
        for (int left = bytes; left > 0; ) {
            int lengthAndType = in.readInt();
            int type = lengthAndType & 0xff;
            var flags = new Http2Flags(in.readByte());
            in.skipNBytes(4);
            var payload = in.readNBytes(lengthAndType >>> 8);
            if (type == Http2FrameTypes.DATA) {
                assertTrue(payload.length <= Math.min(left, frameBytesMax));
                received.writeBytes(payload);
                left -= payload.length;
            } else if (type == Http2FrameTypes.RST_STREAM || (type == Http2FrameTypes.HEADERS && flags.endOfStream())) {
                return false;
            }
        }
        return true;
    }

    byte[] received() {
        return received.toByteArray();
    }

    void cancel() throws IOException {
        send(Http2FrameTypes.RST_STREAM, 0, STREAM, number((int) Http2Error.CANCEL.code()));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
