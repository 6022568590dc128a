package io.weirlog.server.grpc.consume;

import io.grpc.Context;
import io.weirlog.server.network.InboundRequest;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.v1.Problem;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Accounts for the responses that the transport holds because one call's client has not read them. They count against
/// the limits for all calls and for the client's address. Used on the call's sequential executor.
public final class UnreadAnswers {
    /// How long a client may leave responses unread if the memory for them is full.
    private static final long HELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /// How much may be sent to a transport that reports itself full.
    private static final int BURST_BYTES_MAX = 256 << 10;

    private final RequestMemory memory;
    private final Optional<ClientIdentity> peer;
    private final Context context = Context.current();
    /// The transport's state of the call; empty for an in-process call.
    private final Optional<InboundRequest> call = Optional.ofNullable(InboundRequest.KEY.get());

    private long bytes;
    private long sinceNanos;

    /// Must be called in the call's context.
    public UnreadAnswers(RequestMemory memory, Optional<ClientIdentity> peer) {

        this.memory = memory;
        this.peer = peer;
    }

    /// Returns whether the memory limit allows another response. That response may exceed the limit.
    public boolean haveRoom() {
        return !memory.isFull(peer);
    }

    boolean allowBurst() {
        return bytes < BURST_BYTES_MAX;
    }

    public void add(long sentBytes) {
        if (bytes == 0) {
            sinceNanos = System.nanoTime();
        }
        bytes += sentBytes;
        memory.take(peer, sentBytes);
    }

    /// Releases the memory once the client has read the responses or never will.
    public void clear() {
        if (bytes > 0) {
            memory.release(peer, bytes);
            bytes = 0;
        }
    }

    /// Called when the service ends the call. Unread responses stay charged until the transport closes the stream.
    public void end() {
        if (call.isEmpty()) {
            clear();
        } else if (bytes > 0) {
            long heldBytes = bytes;
            bytes = 0;
            context.addListener(_ -> memory.release(peer, heldBytes), Runnable::run);
        }
    }

    /// Resets the stream, which takes the records out of the transport.
    public void discard(Problem problem) {
        call.ifPresent(open -> open.discard(problem));
        clear();
    }

    /// Returns whether the client has left responses unread for too long, and the memory for them is full.
    public boolean areInTheWay() {
        return bytes > 0 && !haveRoom() && System.nanoTime() - sinceNanos > HELD_NANOS_MAX;
    }
}
