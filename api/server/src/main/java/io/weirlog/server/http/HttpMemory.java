package io.weirlog.server.http;

import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Bounds the memory that requests take while they are parsed and served, and until their answers are read.
/// Thread-safe.
///
/// A request takes memory before it allocates, and waits briefly if there is none. One request at a time may exceed
/// the limit. So the largest valid request always has a chance, and requests that grow together cannot block each
/// other.
final class HttpMemory {
    static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /// Memory is counted in whole steps, rounded down. So small requests are served even when it is full.
    private static final long STEP_BYTES = 64 << 10;

    private final RequestMemory working;
    /// The responses of services that wait for memory to be parsed.
    private final RequestMemory waiting;

    private final Duration waitMax;
    private @Nullable Account overdrawn;

    /// A request has found no memory in time.
    static final class Exhausted extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Exhausted() {
            super("no memory for a request over HTTP", null, false, false);
        }

        HttpAnswer answer() {
            return HttpAnswer.of(new HttpRefusal(
                    ServerProblems.overloaded("memory for requests and answers over HTTP (request.memory.bytes)")));
        }
    }

    /// @param waitMax how long one request may wait in all
    HttpMemory(long bytesMax, long bytesPerAddressMax, Duration waitMax) {
        this.working = new RequestMemory(bytesMax, bytesPerAddressMax);
        this.waiting = new RequestMemory(bytesMax, bytesPerAddressMax);
        this.waitMax = waitMax;
    }

    synchronized long bytesInUse() {
        return working.bytesInUse() + (overdrawn == null ? 0 : overdrawn.usedBytes - overdrawn.countedBytes);
    }

    /// Runs a route. Afterwards only its answer counts, until [HttpAnswer#sent] is run.
    HttpAnswer serve(ClientIdentity client, Function<Account, HttpAnswer> route) {
        var account = new Account(Optional.of(client));
        long keptBytes = 0;
        try {
            var answer = route.apply(account);
            keptBytes = answer.body().size();
            return answer.whenSent(() -> account.keep(0));
        } catch (Exhausted full) {
            return full.answer();
        } finally {
            account.keep(keptBytes);
        }
    }

    /// The memory of one request.
    final class Account {
        private final Optional<ClientIdentity> client;
        private long usedBytes;
        /// The part of `usedBytes` that counts against the limit: all whole steps, unless the account is overdrawn.
        private long countedBytes;

        private long waitNanosLeft = waitMax.toNanos();

        private Account(Optional<ClientIdentity> client) {
            this.client = client;
        }

        /// @throws Exhausted if there is no room in time
        void take(long bytes) {
            take(bytes, 0);
        }

        /// @param heldBytes the uncounted memory that the request would hold while it waits
        /// @throws Exhausted if there is no room in time, or none for waiting
        void take(long bytes, long heldBytes) {
            synchronized (HttpMemory.this) {
                if (tryResize(usedBytes + bytes)) {
                    return;
                }
                if (waiting.tryAcquire(client, heldBytes) != RequestMemory.Room.TAKEN) {
                    throw new Exhausted();
                }
                try {
                    await(usedBytes + bytes);
                } finally {
                    waiting.release(client, heldBytes);
                }
            }
        }

        private void await(long bytes) {
            long deadlineNanos = System.nanoTime() + waitNanosLeft;
            while (!tryResize(bytes)) {
                if (waitNanosLeft <= 0) {
                    throw new Exhausted();
                }
                try {
                    TimeUnit.NANOSECONDS.timedWait(HttpMemory.this, waitNanosLeft);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new Exhausted();
                }
                waitNanosLeft = deadlineNanos - System.nanoTime();
            }
        }

        void giveBack(long bytes) {
            synchronized (HttpMemory.this) {
                keep(usedBytes - bytes);
            }
        }

        /// Never refuses, because the answer exists already and may report a change.
        private void keep(long bytes) {
            synchronized (HttpMemory.this) {
                if (!tryResize(bytes)) {
                    working.take(client, steps(bytes) - countedBytes);
                    countedBytes = steps(bytes);
                    usedBytes = bytes;
                }
            }
        }

        private boolean tryResize(long bytes) {
            long growth = steps(bytes) - countedBytes;
            boolean wasOverdrawn = equals(overdrawn);
            if (growth <= 0 || working.tryAcquire(client, growth) == RequestMemory.Room.TAKEN) {
                countedBytes += growth;
                if (growth < 0) {
                    working.release(client, -growth);
                }
                if (wasOverdrawn) {
                    overdrawn = null;
                }
                if (growth < 0 || wasOverdrawn) {
                    HttpMemory.this.notifyAll();
                }
            } else if (overdrawn == null || wasOverdrawn) {
                overdrawn = this;
            } else {
                return false;
            }
            usedBytes = bytes;
            return true;
        }

        private static long steps(long bytes) {
            return bytes - bytes % STEP_BYTES;
        }
    }
}
