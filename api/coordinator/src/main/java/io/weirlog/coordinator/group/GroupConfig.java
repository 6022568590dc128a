package io.weirlog.coordinator.group;

/// The bounds and times of groups, the same on all brokers.
///
/// @param memoryBytes the heap for all groups of a broker that leads all partitions of `__offsets`
/// @param sessionMillisMin the shortest session timeout that a member may ask for
/// @param heartbeatMillis how often members should be heard of; oftener if their session is short
/// @param offsetsRetentionMillis how long offsets stay after the group became empty, or after the commit
/// @param initialRebalanceMillis how long a classic group without members waits for others when the first one joins
/// @param blankGroupMillis how long a group without members and offsets is remembered, so that its epochs go on
public record GroupConfig(
        long memoryBytes,
        int membersMax,
        int sessionMillisMin,
        int sessionMillisMax,
        int rebalanceMillisMax,
        int heartbeatMillis,
        long offsetsRetentionMillis,
        int initialRebalanceMillis,
        long blankGroupMillis) {
    public static final GroupConfig DEFAULT =
            new GroupConfig(2L << 30, 1_000, 1_000, 1_800_000, 3_600_000, 5_000, 7 * 86_400_000L, 3_000, 3_600_000);

    /// What a member gets that asks for nothing else.
    public static final int SESSION_MILLIS_DEFAULT = 45_000;

    public static final int REBALANCE_MILLIS_DEFAULT = 60_000;

    public static final int ID_CHARS_MAX = 249;
    public static final int TOPICS_PER_SUBSCRIPTION_MAX = 1_000;
    public static final int PATTERN_CHARS_MAX = 256;
    public static final int NOTE_BYTES_MAX = 4_096;
    /// Of offsets that are set together.
    static final long NOTES_TOGETHER_BYTES_MAX = 1 << 20;
    public static final int OFFSETS_PER_REQUEST_MAX = 10_000;
    public static final int OFFSETS_PER_GROUP_MAX = 100_000;
    public static final int LISTED_GROUPS_MAX = 5_000;
    /// Ids of requests that a group remembers.
    public static final int REQUESTS_REMEMBERED_MAX = 16;

    /// Ends of transactions that are remembered in one partition of `__offsets`, and for how long: longer than
    /// a request can be on its way.
    static final int ENDED_TRANSACTIONS_MAX = 50_000;

    static final long ENDED_TRANSACTION_MILLIS = 3_600_000;

    /// Replaced static members that a classic group remembers. An older one has learned long ago that it is fenced.
    static final int REPLACED_REMEMBERED_MAX = 64;

    /// What a member of a classic group may say of itself.
    static final int CLASSIC_MEMBER_BYTES_MAX = 1 << 20;

    /// Every record repeats its group's id, which may be very long at the Kafka port. The offsets of one request, and
    /// the members of one group, may repeat this many characters.
    static final long REPEATED_ID_CHARS_MAX = 4 << 20;

    /// A group without members and offsets may be forgotten for want of memory after this time. Its epochs begin anew
    /// then, so no request of a former member may be in flight any more.
    static final long FORGETTABLE_IDLE_MILLIS = 300_000;

    static final int REASON_CHARS_MAX = 255;

    /// How long a client may take to join a group for the first time, its JoinGroup pending: nobody can tell whether
    /// it is still there.
    static final int FIRST_JOIN_MILLIS_MAX = 300_000;

    /// How long the others wait for a client that was given its id. It comes with it at once, or not at all: librdkafka
    /// forgets it if its user changes the subscription at that moment.
    static final int CONFIRM_MILLIS_MAX = 5_000;

    /// The longest time that a new coordinator waits for former members of a classic group. It does not know
    /// their instance ids, so the next process of a static member waits too, and its session may last minutes.
    static final int RETURN_MILLIS_MAX = 45_000;

    /// Work that no client waits for stops after so many records, and goes on with the next tick.
    static final int RECORDS_PER_TICK = 1_000;

    private static final long EXPIRY_CHECK_MILLIS_MAX = 600_000;

    /// How long nothing expires after the wall clock has stepped: a step that is mended meanwhile does no harm.
    static final long EXPIRY_CALM_MILLIS = 3_600_000;

    static final long CLOCK_STEP_MILLIS = 60_000;

    public GroupConfig withInitialRebalanceMillis(int millis) {
        return new GroupConfig(
                memoryBytes,
                membersMax,
                sessionMillisMin,
                sessionMillisMax,
                rebalanceMillisMax,
                heartbeatMillis,
                offsetsRetentionMillis,
                millis,
                blankGroupMillis);
    }

    /// How often to look for what has expired.
    long expiryCheckMillis() {
        return Math.clamp(offsetsRetentionMillis / 10, 1, EXPIRY_CHECK_MILLIS_MAX);
    }

    int heartbeatMillis(MemberMetadata metadata) {
        return Math.min(heartbeatMillis, metadata.sessionMillis() / 3);
    }
}
