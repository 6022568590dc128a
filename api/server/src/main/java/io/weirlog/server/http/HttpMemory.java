package io.weirlog.server.http;

import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.AddressBlock;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Bounds the memory that requests take while they are parsed and served, and until their answers are read.
/// Thread-safe.
///
/// A request takes memory before it allocates, and waits briefly if there is none. One request of a client may exceed
/// the limit, so the largest valid request always has a chance, and requests that grow together cannot block each
/// other. Two clients may do so at a time, so one that leaves its answers unread cannot starve the rest. A client is a
/// user, or an address without a login.
final class HttpMemory {
    static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /// Memory is counted in whole steps, rounded down. So small requests are served even when it is full.
    private static final long STEP_BYTES = 64 << 10;

    private static final int OVERDRAWN_CLIENTS_MAX = 2;

    /// Other pools wake nobody when they return common memory, so a waiting request also tries again this often.
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RequestMemory working;
    /// The responses of services that wait for memory to be parsed.
    private final RequestMemory waiting;

    private final Duration waitMax;
    /// The account of each client that exceeds the limit.
    private final Map<Object, Account> overdrawn = new HashMap<>();

    /// A request has found no memory in time.
    static final class Exhausted extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Exhausted() {
            super("no memory for a request over HTTP", null, false, false);
        }

        HttpAnswer answer() {
            return HttpAnswer.of(refusal());
        }

        HttpRefusal refusal() {
            return new HttpRefusal(
                    ServerProblems.overloaded("memory for requests and answers over HTTP (request.memory.bytes)"));
        }
    }

    /// @param waitMax how long one request may wait in all
    HttpMemory(RequestMemory working, RequestMemory waiting, Duration waitMax) {
        this.working = working;
        this.waiting = waiting;
        this.waitMax = waitMax;
    }

    synchronized long bytesInUse() {
        return working.bytesInUse()
                + overdrawn.values().stream()
                        .mapToLong(one -> one.usedBytes - one.countedBytes)
                        .sum();
    }

    /// Runs a route. Afterwards only its answer counts, until [HttpAnswer#sent] is run.
    ///
    /// @param user the user that has logged in, if any
    HttpAnswer serve(ClientIdentity client, Optional<String> user, Function<Account, HttpAnswer> route) {
        var account = new Account(client, user.isPresent() ? user : client.ip().map(AddressBlock::of));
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
        private final Object holder;
        private long usedBytes;
        /// The part of `usedBytes` that counts against the limit: all whole steps, unless the account is overdrawn.
        private long countedBytes;

        private long waitNanosLeft = waitMax.toNanos();
        private boolean refusable = true;

        private Account(ClientIdentity client, Object holder) {
            this.client = Optional.of(client);
            this.holder = holder;
        }

        /// Shortens the time that is left for waiting.
        ///
        /// @param thenRefused whether the request is refused after that time; otherwise it exceeds the limit
        void waitAtMost(Duration time, boolean thenRefused) {
            waitNanosLeft = Math.min(waitNanosLeft, time.toNanos());
            refusable = thenRefused;
        }

        /// @throws Exhausted if there is no room in time
        void take(long bytes) {
            take(bytes, 0);
        }

        /// @param heldBytes the uncounted memory that the request would hold while it waits
        /// @throws Exhausted if there is no room in time, or none for waiting
        void take(long bytes, long heldBytes) {
            synchronized (HttpMemory.this) {
                if (tryResize(usedBytes + bytes) || awaitResize(usedBytes + bytes, heldBytes)) {
                    return;
                }
                if (refusable) {
                    throw new Exhausted();
                }
                keep(usedBytes + bytes);
            }
        }

        private boolean awaitResize(long bytes, long heldBytes) {
            if (waiting.tryAcquire(client, heldBytes) != RequestMemory.Room.TAKEN) {
                return false;
            }
            long deadlineNanos = System.nanoTime() + waitNanosLeft;
            try {
                while (waitNanosLeft > 0) {
                    TimeUnit.NANOSECONDS.timedWait(HttpMemory.this, Math.min(waitNanosLeft, RETRY_NANOS));
                    waitNanosLeft = deadlineNanos - System.nanoTime();
                    if (tryResize(bytes)) {
                        return true;
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                waiting.release(client, heldBytes);
            }
            return false;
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
            boolean wasOverdrawn = equals(overdrawn.get(holder));
            if (growth <= 0 || working.tryAcquire(client, growth) == RequestMemory.Room.TAKEN) {
                countedBytes += growth;
                if (growth < 0) {
                    working.release(client, -growth);
                }
                if (wasOverdrawn) {
                    overdrawn.remove(holder);
                }
                if (growth < 0 || wasOverdrawn) {
                    HttpMemory.this.notifyAll();
                }
            } else if (!wasOverdrawn) {
                if (overdrawn.containsKey(holder) || overdrawn.size() == OVERDRAWN_CLIENTS_MAX) {
                    return false;
                }
                overdrawn.put(holder, this);
            }
            usedBytes = bytes;
            return true;
        }

        private static long steps(long bytes) {
            return bytes - bytes % STEP_BYTES;
        }
    }
}
