package io.weirlog.replication.core;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/// The bytes in flight on a stream to a follower's broker, and their limits. Pure.
///
/// Backlogs may have twice the bandwidth-delay product in flight, and at least a quarter of the initial window. The
/// other three quarters come on top, for live records. So a backlog fills a long link, but builds no long queue in
/// front of live records.
///
/// The product is the highest recent delivery rate times the shortest round trip, as in BBR. Both are measured from the
/// follower's credit. A slow follower lengthens only the later round trips, so its window does not grow.
///
/// Credit names no partition, and counts for the oldest bytes.
final class StreamWindow {
    private static final int BACKLOG_PARTS = 4;
    private static final long RATE_KEPT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long ROUND_TRIP_KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// @param start the bytes that the stream had sent before this message
    /// @param credited the credit that the stream had received by then
    private record Message(long start, long end, boolean isBacklog, long sentNanos, long credited) {}

    private final long initialBytes;
    private final long backlogBytesMin;
    private final ArrayDeque<Message> inFlight = new ArrayDeque<>();
    private long bytesMax;
    private long sentBytes;
    private long creditedBytes;
    private long backlogInFlightBytes;
    private long roundTripNanos = Long.MAX_VALUE;
    private long roundTripMeasuredNanos;
    private long productBytes;
    private long productMeasuredNanos;

    StreamWindow(long initialBytes) {
        this.initialBytes = initialBytes;
        this.backlogBytesMin = initialBytes / BACKLOG_PARTS;
        this.bytesMax = initialBytes;
    }

    void limit(long newBytesMax) {
        bytesMax = Math.max(initialBytes, newBytesMax);
    }

    long bytes() {
        return Math.clamp(2 * productBytes + initialBytes - backlogBytesMin, initialBytes, bytesMax);
    }

    /// Returns the part of the window that backlogs may fill.
    long backlogBytes() {
        return Math.clamp(2 * productBytes, backlogBytesMin, bytesMax - backlogBytesMin);
    }

    /// Returns the part of the window that backlogs get even if live records wait.
    long backlogShareBytes() {
        return bytes() / BACKLOG_PARTS;
    }

    long inFlightBytes() {
        return sentBytes - creditedBytes;
    }

    long backlogInFlightBytes() {
        return backlogInFlightBytes;
    }

    void sent(int bytes, boolean isBacklog, long nowNanos) {
        inFlight.add(new Message(sentBytes, sentBytes + bytes, isBacklog, nowNanos, creditedBytes));
        sentBytes += bytes;
        backlogInFlightBytes += isBacklog ? bytes : 0;
    }

    /// @param bytes at most [#inFlightBytes]
    void credited(long bytes, long nowNanos) {
        var target = creditedBytes + bytes;
        while (creditedBytes < target) {
            var oldest = inFlight.element();
            var end = Math.min(oldest.end(), target);
            backlogInFlightBytes -= oldest.isBacklog() ? end - creditedBytes : 0;
            creditedBytes = end;
            if (end == oldest.end()) {
                inFlight.remove();
            }
            if (end == target) {
                measure(oldest, nowNanos);
            }
        }
    }

    private void measure(Message newest, long nowNanos) {
        var tookNanos = nowNanos - newest.sentNanos();
        // A route may become longer. Only a message that met no queue can show that.
        var metNoQueue = newest.start() - newest.credited() < backlogBytesMin / 2;
        if (tookNanos <= roundTripNanos || (metNoQueue && nowNanos - roundTripMeasuredNanos > ROUND_TRIP_KEPT_NANOS)) {
            roundTripNanos = tookNanos;
            roundTripMeasuredNanos = nowNanos;
        }
        var product = (long) ((double) (creditedBytes - newest.credited()) * roundTripNanos / Math.max(1, tookNanos));
        if (product >= productBytes || nowNanos - productMeasuredNanos > RATE_KEPT_NANOS) {
            productBytes = product;
            productMeasuredNanos = nowNanos;
        }
    }
}
