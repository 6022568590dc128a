package io.weirlog.cli.node;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes log lines to a stream that may block, such as a file on a frozen disk or a pipe that nobody reads. A
/// thread that logs there would stop heartbeats and elections.
///
/// Another thread writes. The caller waits a moment for it, so lines are out when the call returns, and a process
/// that dies loses none. Once a write takes longer, callers stop waiting until the backlog is written. Lines beyond
/// the backlog's bound are dropped and counted.
final class AsyncLogOutput extends OutputStream {
    static final int BACKLOG_BYTES_MAX = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(AsyncLogOutput.class);
    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long DRAIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final Target target;
    private final int backlogBytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition arrived = lock.newCondition();
    private final Condition written = lock.newCondition();
    private final ArrayDeque<byte[]> backlog = new ArrayDeque<>();
    private final Thread writer;
    private int backlogBytes;
    private boolean stalled;
    private long waitNanosMax = WAIT_NANOS_MAX;
    private long dropped;

    /// Writes one line, and may block.
    interface Target {
        void write(byte[] line) throws IOException;
    }

    AsyncLogOutput(OutputStream stream) {
        this("weirlog-log-output", BACKLOG_BYTES_MAX, line -> {
            stream.write(line);
            stream.flush();
        });
    }

    AsyncLogOutput(String threadName, int backlogBytesMax, Target target) {
        this.target = target;
        this.backlogBytesMax = backlogBytesMax;
        this.writer = Thread.ofPlatform().daemon().name(threadName).unstarted(this::run);
        writer.start();
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        lock.lock();
        try {
            if (!offer(Arrays.copyOfRange(bytes, offset, offset + length))) {
                dropped++;
            }
        } finally {
            lock.unlock();
        }
    }

    /// Returns false if the backlog has no room for the line.
    boolean offer(byte[] line) {
        lock.lock();
        try {
            if (!backlog.isEmpty() && backlogBytes + line.length > backlogBytesMax) {
                return false;
            }
            backlog.add(line);
            backlogBytes += line.length;
            arrived.signal();
            if (!stalled && !Thread.currentThread().equals(writer)) {
                stalled = !awaitWritten(waitNanosMax);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /// Waits for the backlog before the process exits. Lines that other shutdown hooks log later get the same timeout,
    /// because any of them may be the last.
    void drain() {
        lock.lock();
        try {
            waitNanosMax = DRAIN_NANOS_MAX;
            var _ = awaitWritten(waitNanosMax);
        } finally {
            lock.unlock();
        }
    }

    private boolean awaitWritten(long nanosMax) {
        long deadlineNanos = System.nanoTime() + nanosMax;
        boolean interrupted = false;
        while (!backlog.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            try {
                var _ = written.awaitNanos(deadlineNanos - System.nanoTime());
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return backlog.isEmpty();
    }

    private void run() {
        while (true) {
            boolean isOut;
            try {
                target.write(next());
                isOut = true;
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                isOut = false;
            }
            long lost = done(isOut);
            if (lost > 0) {
                LOG.warn("{} lines of this log were dropped while its output was blocked", lost);
            }
        }
    }

    private byte[] next() {
        lock.lock();
        try {
            while (backlog.isEmpty()) {
                arrived.awaitUninterruptibly();
            }
            return backlog.getFirst();
        } finally {
            lock.unlock();
        }
    }

    /// Returns how many lines were lost, once the output works again and the backlog is written.
    private long done(boolean isOut) {
        lock.lock();
        try {
            var line = backlog.poll();
            backlogBytes -= line == null ? 0 : line.length;
            dropped += isOut ? 0 : 1;
            if (!backlog.isEmpty()) {
                return 0;
            }
            stalled = false;
            written.signalAll();
            long lost = isOut ? dropped : 0;
            dropped -= lost;
            return lost;
        } finally {
            lock.unlock();
        }
    }
}
