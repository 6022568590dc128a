package io.weirlog.bench.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;

/// Models distance: it offers a port of 127.0.0.1 at [#HOST] too, and holds all bytes for half a round trip in each
/// direction. It models neither loss nor TCP's windows.
public final class DelayProxy implements AutoCloseable {
    static final String HOST = "127.0.0.2";

    private static final int CHUNK_BYTES_MAX = 128 * 1024;
    /// The bound is far above the contenders' windows, so it limits no rate.
    private static final int CHUNKS_MAX = 8192;

    private final ServerSocket listener;
    private final long delayNanos;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final LongAdder answeredBytes = new LongAdder();

    /// @param bytes empty at the end of the stream
    @SuppressWarnings("ArrayRecordComponent") // Chunks are never compared.
    private record Chunk(long dueNanos, byte[] bytes) {}

    DelayProxy(int port, Duration roundTrip) throws IOException {
        listener = new ServerSocket(port, 0, InetAddress.ofLiteral(HOST));
        delayNanos = roundTrip.toNanos() / 2;
        threads.execute(this::accept);
    }

    /// Returns the bytes that the server has sent.
    public long answeredBytes() {
        return answeredBytes.sum();
    }

    private void accept() {
        try (listener) {
            while (true) {
                var client = listener.accept();
                threads.execute(() -> serve(client));
            }
        } catch (IOException | RejectedExecutionException e) {
            if (!threads.isShutdown()) {
                System.err.println("the proxy accepts no more connections: " + e);
            }
        }
    }

    private void serve(Socket client) {
        try (client;
                var server = new Socket(InetAddress.ofLiteral("127.0.0.1"), listener.getLocalPort())) {
            List<Callable<Boolean>> directions =
                    List.of(() -> forward(client, server, _ -> {}), () -> forward(server, client, answeredBytes::add));
            var _ = threads.invokeAny(directions);
        } catch (IOException | ExecutionException | InterruptedException | RejectedExecutionException _) {
            // The client sees a closed connection, as it would without a proxy.
        }
    }

    /// Returns whether the stream ended before its receiver failed.
    private boolean forward(Socket from, Socket to, IntConsumer count) throws InterruptedException {
        var chunks = new LinkedBlockingQueue<Chunk>(CHUNKS_MAX);
        var receiving = threads.submit(() -> {
            receive(from, chunks);
            return null;
        });
        try {
            to.setTcpNoDelay(true);
            for (var chunk = chunks.take(); chunk.bytes().length > 0; chunk = chunks.take()) {
                TimeUnit.NANOSECONDS.sleep(chunk.dueNanos() - System.nanoTime());
                count.accept(chunk.bytes().length);
                to.getOutputStream().write(chunk.bytes());
            }
            return true;
        } catch (IOException e) {
            return false;
        } finally {
            receiving.cancel(true);
        }
    }

    private void receive(Socket from, BlockingQueue<Chunk> chunks) throws InterruptedException {
        var buffer = new byte[CHUNK_BYTES_MAX];
        int bytes;
        do {
            try {
                bytes = Math.max(0, from.getInputStream().read(buffer));
            } catch (IOException e) {
                bytes = 0;
            }
            chunks.put(new Chunk(System.nanoTime() + delayNanos, Arrays.copyOf(buffer, bytes)));
        } while (bytes > 0);
    }

    /// Interrupts the virtual threads, which closes their sockets.
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
