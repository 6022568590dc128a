package io.weirlog.deploy.hostile;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.weirlog.fixture.RawHttp2;
import io.weirlog.internal.v1.Caller;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/// One connection to one port of a node, from its beginning to its end. The seed decides all that is sent on it.
final class BadConnection {
    static final String ADDRESS = "127.0.0.2";
    private static final int CALLS_MAX = 60;
    private static final String[] TIMEOUTS = {"1n", "5m", "99999999H", "0S", "-1S", "", "1", "9".repeat(30) + "S"};
    private static final String[] ENCODINGS = {"identity", "gzip", "none of these"};

    private final Random random;
    private final Ports ports;
    private final RandomMessages messages;
    private int requests;

    /// The ports of a node, and what is served at them.
    ///
    /// @param caller what calls between nodes must say to be let in
    record Ports(
            InetSocketAddress client,
            List<MethodDescriptor> clientMethods,
            InetSocketAddress internal,
            List<MethodDescriptor> internalMethods,
            InetSocketAddress http,
            Caller caller) {}

    private BadConnection(long seed, Ports ports) {
        this.random = new Random(seed);
        this.ports = ports;
        this.messages = new RandomMessages(random, ports.caller());
    }

    /// @return how many requests were sent
    static int play(long seed, Ports ports) throws IOException {
        var connection = new BadConnection(seed, ports);
        try {
            connection.play();
        } catch (SocketException _) {
            // The node has closed it, which it may.
        }
        return connection.requests;
    }

    private void play() throws IOException {
        switch (random.nextInt(10)) {
            case 0, 1 -> playHttp();
            case 2, 3, 4 -> playGrpc(ports.internal(), ports.internalMethods());
            default -> playGrpc(ports.client(), ports.clientMethods());
        }
    }

    private void playGrpc(InetSocketAddress port, List<MethodDescriptor> methods) throws IOException {
        try (var connection = new RawHttp2(ADDRESS, port)) {
            if (random.nextBoolean()) {
                connection.takeSettings();
            }
            int count = random.nextInt(1, CALLS_MAX);
            for (int i = 0; i < count; i++) {
                if (random.nextInt(100) == 0) {
                    connection.bytes(garbage(200));
                } else if (random.nextInt(50) == 0) {
                    connection.frame(random.nextInt(12), random.nextInt(256), random.nextInt(-1, 40), garbage(40));
                } else {
                    call(connection, 2 * i + 1, methods.get(random.nextInt(methods.size())));
                }
                requests++;
                if (random.nextInt(8) == 0) {
                    connection.flush();
                    connection.discard();
                }
            }
            connection.flush();
            end(connection);
        }
    }

    /// Most wait until the node has read all of it, since a connection that just breaks takes with it what is under
    /// way.
    private void end(RawHttp2 connection) throws IOException {
        if (random.nextInt(5) != 0) {
            connection.endOutput();
            connection.awaitEnd();
        }
    }

    private void call(RawHttp2 connection, int stream, MethodDescriptor method) {
        var name = method.getService().getFullName() + "/" + method.getName();
        boolean only = random.nextInt(30) == 0;
        connection.call(
                stream,
                random.nextInt(50) == 0 ? name + "?" : name,
                only,
                "weirlog-caller-bin",
                Base64.getEncoder().encodeToString(ports.caller().toByteArray()),
                random.nextInt(5) == 0 ? "grpc-timeout" : "x-timeout",
                TIMEOUTS[random.nextInt(TIMEOUTS.length)],
                random.nextInt(10) == 0 ? "grpc-encoding" : "x-encoding",
                ENCODINGS[random.nextInt(ENCODINGS.length)]);
        if (only) {
            return;
        }
        int count = method.isClientStreaming() ? random.nextInt(6) : 1;
        for (int i = 0; i < count; i++) {
            connection.data(stream, framed(messages.next(method.getInputType())), false);
        }
        switch (random.nextInt(10)) {
            case 0 -> {} // It never ends.
            case 1 -> connection.reset(stream);
            default -> connection.data(stream, new byte[0], true);
        }
    }

    private byte[] framed(byte[] message) {
        return switch (random.nextInt(40)) {
            case 0 -> RawHttp2.message(false, random.nextInt(), message);
            case 1 -> RawHttp2.message(false, message.length + random.nextInt(1 << 20), message);
            case 2 -> RawHttp2.message(true, message.length, message);
            default -> RawHttp2.message(message);
        };
    }

    private byte[] garbage(int bytesMax) {
        var bytes = new byte[random.nextInt(bytesMax)];
        random.nextBytes(bytes);
        return bytes;
    }

    private void playHttp() throws IOException {
        try (var socket = new java.net.Socket()) {
            socket.connect(ports.http(), 30_000);
            socket.setSoTimeout(30_000);
            requests++;
            socket.getOutputStream().write(new RandomHttp(random).next().bytes());
            if (random.nextInt(4) != 0) {
                socket.shutdownOutput();
                socket.getInputStream().skip(Long.MAX_VALUE);
            }
        }
    }
}
