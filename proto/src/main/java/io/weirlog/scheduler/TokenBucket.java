package io.weirlog.scheduler;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// A token bucket that begins full and may be overdrawn, as the generic cell rate algorithm (ITU-T I.371). It reads no
/// clock. Thread-safe without a lock.
///
/// Each use costs the time that it takes at the limit: 5 MB cost 5 s at 1 MB/s. The account is one point in time, up to
/// which everything used so far is paid.
/// ```
///  now - burst                 now                          now + debt max
///  |--- saved: free to use ----|--- owed: the client waits ---|
///            ^ paid up to here: a use moves it to the right
/// ```
/// Over any time `t` a client that waits as it is told uses no more than the limit times (`t` + burst), and its last
/// request. The rounding takes a nanosecond of each use: at a million uses a second a thousandth of the limit.
public final class TokenBucket {
    /// This cap only keeps sums of nanoseconds from overflowing.
    private static final Duration DEBT_MAX = Duration.ofDays(10_000);

    private final double nanosPerUnit;
    private final long burstNanos;
    private final long debtNanosMax;
    private final AtomicLong paidNanos;

    public TokenBucket(double limit, Duration period, Duration burst, long nowNanos) {
        this(limit, period, burst, DEBT_MAX, nowNanos);
    }

    /// @param limit the amount allowed in each `period`, above 0
    /// @param burst how long an idle client accumulates credit
    /// @param debtMax the longest wait; debt beyond it is forgiven
    public TokenBucket(double limit, Duration period, Duration burst, Duration debtMax, long nowNanos) {
        this.nanosPerUnit = period.toNanos() / limit;
        this.burstNanos = burst.toNanos();
        this.debtNanosMax = debtMax.toNanos();
        this.paidNanos = new AtomicLong(nowNanos - burstNanos);
    }

    /// Charges a use that has happened. An amount of 0 only queries the debt, and a negative amount is a refund.
    ///
    /// @return how long until everything is paid; 0 if it is
    public long charge(long nowNanos, long amount) {
        if (amount == 0) {
            return Math.max(0, paidNanos.get() - nowNanos);
        }
        long cost = cost(amount);
        long owed = paidNanos.updateAndGet(paid -> pay(paid, nowNanos, cost)) - nowNanos;
        return Math.max(0, owed);
    }

    /// Charges an upcoming use if the account has no debt. The use may exceed the credit; otherwise a large one could
    /// never be admitted.
    ///
    /// @return how long until it may happen; 0 if it was counted
    public long admit(long nowNanos, long amount) {
        long cost = cost(amount);
        while (true) {
            long paid = paidNanos.get();
            if (paid - nowNanos > 0) {
                return paid - nowNanos;
            }
            if (paidNanos.compareAndSet(paid, pay(paid, nowNanos, cost))) {
                return 0;
            }
        }
    }

    /// Returns the amount that is free to use, which is negative during a debt.
    public double balance(long nowNanos) {
        return Math.min(burstNanos, nowNanos - paidNanos.get()) / nanosPerUnit;
    }

    /// Returns the nanoseconds that an amount takes at this rate.
    public long cost(long amount) {
        return Math.max(-debtNanosMax, Math.min((long) Math.ceil(amount * nanosPerUnit), debtNanosMax));
    }

    private long pay(long paid, long nowNanos, long cost) {
        long savedSince = nowNanos - burstNanos;
        long from = paid - savedSince < 0 ? savedSince : paid;
        return Math.min(from + cost - nowNanos, debtNanosMax) + nowNanos;
    }

    /// Returns whether the bucket is full, so that a new account would behave the same.
    public boolean isIdle(long nowNanos) {
        return paidNanos.get() - (nowNanos - burstNanos) <= 0;
    }
}
