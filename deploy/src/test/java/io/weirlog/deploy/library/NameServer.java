package io.weirlog.deploy.library;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.HexFormat;
import java.util.List;

/// A DNS server on loopback that gives every name the same IPv4 addresses, and no other records (RFC 1035).
final class NameServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final short TYPE_A = 1;
    /// An authoritative response without an error.
    private static final short FLAGS = (short) 0x8580;
    /// A pointer to the question's name, the type A, the class IN, a lifetime of 60 s, and the length of an address.
    private static final byte[] RECORD_START = HexFormat.of().parseHex("c00c" + "0001" + "0001" + "0000003c" + "0004");

    private final DatagramChannel socket =
            DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    private final List<String> hosts;

    NameServer(List<String> hosts) throws IOException {
        this.hosts = hosts;
        Thread.ofPlatform().daemon().start(this::serve);
    }

    String address() throws IOException {
        return "127.0.0.1:" + ((InetSocketAddress) socket.getLocalAddress()).getPort();
    }

    private void serve() {
        try {
            while (true) {
                var message = ByteBuffer.allocate(1_024);
                var client = socket.receive(message);
                socket.send(answer(message), client);
            }
        } catch (IOException _) {
            // The test has closed the socket.
        }
    }

    /// Turns the query into its response, which begins with the same id and question.
    private ByteBuffer answer(ByteBuffer message) {
        int nameEnd = HEADER_BYTES;
        while (message.get(nameEnd) != 0) {
            nameEnd += 1 + message.get(nameEnd);
        }
        var found = message.getShort(nameEnd + 1) == TYPE_A ? hosts : List.<String>of();
        message.putShort(2, FLAGS)
                .putShort(6, (short) found.size())
                .putInt(8, 0)
                .position(nameEnd + 5);
        found.forEach(host ->
                message.put(RECORD_START).put(InetAddress.ofLiteral(host).getAddress()));
        return message.flip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
