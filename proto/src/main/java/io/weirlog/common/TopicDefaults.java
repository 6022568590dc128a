package io.weirlog.common;

/// The defaults of the topic configs that a log uses. The table of configs and the log both take them from here,
/// because neither knows the other.
public final class TopicDefaults {
    private static final long HOUR_MILLIS = 60L * 60 * 1000;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;
    private static final long NEVER = Long.MAX_VALUE;

    public static final long DELETE_RETENTION_MS = DAY_MILLIS;
    public static final Durability DURABILITY = Durability.FSYNC;
    public static final long FILE_DELETE_DELAY_MS = 60_000;
    public static final long FLUSH_MESSAGES = NEVER;
    public static final long FLUSH_MS = NEVER;
    public static final int INDEX_INTERVAL_BYTES = 4096;
    public static final long MAX_COMPACTION_LAG_MS = NEVER;
    public static final int MAX_MESSAGE_BYTES = (1 << 20) + 12;
    public static final long MESSAGE_TIMESTAMP_AFTER_MAX_MS = HOUR_MILLIS;
    public static final long MESSAGE_TIMESTAMP_BEFORE_MAX_MS = NEVER;
    public static final double MIN_CLEANABLE_DIRTY_RATIO = 0.5;
    public static final long RETENTION_MS = 7 * DAY_MILLIS;
    public static final int SEGMENT_BYTES = 1 << 30;
    public static final int SEGMENT_INDEX_BYTES = 10 << 20;
    public static final long SEGMENT_MS = 7 * DAY_MILLIS;

    private TopicDefaults() {}
}
