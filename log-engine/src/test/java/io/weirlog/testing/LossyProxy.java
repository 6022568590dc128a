package io.weirlog.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Stands between clients and a server, and loses what it passes on when told to.
public final class LossyProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 * 1024;

    private final ServerSocket listener;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong lostBytes = new AtomicLong();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile InetSocketAddress server;
    private volatile boolean losing;
    private volatile boolean frozen;
    private volatile int accepted;
    private volatile int deaf;
    private volatile long delayNanos;
    private volatile int bytesMax = BUFFER_BYTES;

    /// @param clients where they connect to
    public LossyProxy(InetSocketAddress clients, InetSocketAddress server) throws IOException {
        this.server = server;
        this.listener = new ServerSocket();
        listener.bind(clients);
        Thread.ofVirtual().start(this::accept);
    }

    /// From now on nothing that the server says gets through, until [#cut]: what clients ask for is done, and they do
    /// not hear of it.
    public void loseAnswers() {
        losing = true;
    }

    /// From now on nothing gets through the connections that are open, either way, and none of them breaks. New ones
    /// lose
    /// nothing. So it is when a server moves to another address, and nobody has the former one.
    public void deafen() {
        deaf = accepted;
    }

    /// From now on a connection falls silent once more than this arrives at a time, as on a link with a wrong MTU.
    public void loseAbove(int bytes) {
        bytesMax = bytes;
    }

    /// From now on new connections lead to another server. Those that are open stay where they are.
    public void leadTo(InetSocketAddress other) {
        server = other;
    }

    /// From now on all bytes arrive this much later, in each direction.
    public void delay(Duration delay) {
        delayNanos = delay.toNanos();
    }

    public long lostBytes() {
        return lostBytes.get();
    }

    /// As [#deafen], but new connections are silent too, until [#endSilence].
    public void silence() {
        deaf = Integer.MAX_VALUE;
    }

    /// As [#silence], but for good, and clients do not notice if the server stops. A paused process looks like this.
    public void freeze() {
        frozen = true;
        silence();
    }

    /// Breaks the connections if they were silent; new ones lose nothing.
    public void endSilence() {
        if (deaf == Integer.MAX_VALUE) {
            deaf = 0;
            cut();
        }
    }

    /// Breaks all connections; new ones lose nothing.
    public void cut() {
        open.forEach(LossyProxy::close);
        losing = false;
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                var client = listener.accept();
                var number = accepted + 1;
                accepted = number;
                open.add(client);
                if (frozen) {
                    continue;
                }
                var to = new Socket();
                open.add(to);
                to.connect(server);
                Thread.ofVirtual().start(() -> pump(client, to, number, false));
                Thread.ofVirtual().start(() -> pump(to, client, number, true));
            } catch (IOException e) {
                // This is closed, or the server is: its clients find out.
                open.forEach(LossyProxy::close);
            }
        }
    }

    private void pump(Socket from, Socket to, int number, boolean answers) {
        var buffer = new byte[BUFFER_BYTES];
        var losesRest = false;
        var isDelayed = false;
        try (from;
                to;
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream();
                var delayed =
                        Executors.newSingleThreadExecutor(Thread.ofVirtual().factory())) {
            for (var count = read(in, buffer); count >= 0; count = read(in, buffer)) {
                // A stream with a hole in it would be no stream.
                losesRest |= (answers && losing) || number <= deaf || count > bytesMax;
                // Later bytes must not overtake delayed ones.
                isDelayed |= delayNanos > 0;
                if (losesRest) {
                    lostBytes.addAndGet(count);
                } else if (isDelayed) {
                    var bytes = Arrays.copyOf(buffer, count);
                    long dueNanos = System.nanoTime() + delayNanos;
                    delayed.execute(() -> writeAt(dueNanos, bytes, out, from));
                } else {
                    out.write(buffer, 0, count);
                }
            }
        } catch (IOException e) {
            // One side is gone, and the other is about to hear of it.
            return;
        } finally {
            open.remove(from);
            open.remove(to);
        }
    }

    /// Holds back the end of a frozen connection.
    private int read(InputStream in, byte[] buffer) throws IOException {
        var count = -1;
        try {
            count = in.read(buffer);
            return count;
        } finally {
            if (count < 0 && frozen) {
                closed.join();
            }
        }
    }

    private static void writeAt(long dueNanos, byte[] bytes, OutputStream out, Socket source) {
        while (dueNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        try {
            out.write(bytes);
        } catch (IOException e) {
            close(source);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        closed.complete(null);
        cut();
    }
}
