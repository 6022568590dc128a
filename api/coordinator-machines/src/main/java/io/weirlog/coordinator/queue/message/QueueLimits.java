package io.weirlog.coordinator.queue.message;

/// The limits of requests and settings. A request beyond one is refused, unless the limit says otherwise.
public final class QueueLimits {
    public static final int NAME_CHARS_MAX = 249;
    public static final int HOLDER_CHARS_MAX = 100;
    /// The length at which a worker's reason is truncated.
    public static final int REASON_CHARS_MAX = 256;
    /// The length limit for all keys and values of a queue's labels together.
    public static final int LABEL_CHARS_MAX = 4096;

    /// The length limit for the names, addresses and claimed roles of a queue's configurers together.
    static final int CONFIGURER_CHARS_MAX = 65_536;

    public static final int TOPICS_MAX = 1000;
    public static final int ATTEMPTS_MAX = 10_000;
    public static final int OPEN_MAX = 1_000_000;
    /// The most jobs that one take gets. A larger request is capped, not refused.
    public static final int JOBS_MAX = 10_000;
    /// The most takes that may wait in one queue.
    public static final int WAITING_TAKES_MAX = 10_000;
    /// The upper limit on a take's wait.
    public static final long WAIT_MILLIS_MAX = 300_000;

    public static final long LEASE_MILLIS_MAX = 12 * 3_600_000L;
    public static final long RETRY_MILLIS_MAX = 7 * 24 * 3_600_000L;

    private QueueLimits() {}

    /// A queue parks its waiting jobs when more than this many have slots.
    public static int waitingSlotsMax() {
        return 256;
    }

    /// The size of its encoded offsets at which a `Page` takes no more jobs, because each change rewrites them all.
    public static int pageBytesTarget() {
        return 512;
    }
}
