package io.weirlog.bench.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;

/// A connection to beanstalkd or Redis, whose commands and replies are lines.
final class LineConnection implements AutoCloseable {
    static final String END = "\r\n";

    private static final int ANSWER_MILLIS_MAX = 60_000;

    private final Socket socket;
    private final InputStream in;

    LineConnection(String address) throws IOException {
        var parts = address.split(":", 2);
        socket = new Socket(InetAddress.ofLiteral(parts[0]), Integer.parseInt(parts[1]));
        in = new BufferedInputStream(socket.getInputStream());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(ANSWER_MILLIS_MAX);
    }

    /// Returns beanstalkd's command that stores this job.
    static String put(String job, int delaySeconds) {
        return "put 0 " + delaySeconds + " 30 " + job.length() + END + job + END;
    }

    void send(String commands) throws IOException {
        socket.getOutputStream().write(commands.getBytes(ISO_8859_1));
    }

    /// Returns the words of the next reply, which must have one of these beginnings.
    String[] expect(String... beginnings) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server closed the connection");
            }
            line.append((char) next);
        }
        var reply = line.toString().strip();
        if (Arrays.stream(beginnings).noneMatch(reply::startsWith)) {
            throw new IOException("the server answered " + reply);
        }
        return reply.split(" ", -1);
    }

    byte[] body(String length) throws IOException {
        var body = in.readNBytes(Integer.parseInt(length));
        in.skipNBytes(END.length());
        return body;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
