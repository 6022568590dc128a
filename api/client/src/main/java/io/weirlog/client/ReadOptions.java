package io.weirlog.client;

/// The settings that [ConsumerOptions] and [GroupOptions] share.
abstract class ReadOptions {
    private final Isolation isolation;
    private final String rack;
    private final int maxPollRecords;
    private final int bufferRecords;
    private final int bufferBytes;

    /// A builder's values. Each builder declares the setters itself, because compiled programs name its return type.
    static final class Values {
        Isolation isolation = Isolation.READ_UNCOMMITTED;
        String rack = "";
        int maxPollRecords = 500;
        int bufferRecords;
        int bufferBytes = 16 * 1024 * 1024;

        Values(int bufferRecords) {
            this.bufferRecords = bufferRecords;
        }
    }

    ReadOptions(Values values) {
        isolation = values.isolation;
        rack = values.rack;
        maxPollRecords = values.maxPollRecords;
        bufferRecords = values.bufferRecords;
        bufferBytes = values.bufferBytes;
    }

    /// Returns the isolation level. The default is [Isolation#READ_UNCOMMITTED].
    public Isolation isolation() {
        return isolation;
    }

    /// Returns the consumer's rack. The default is none. A consumer with a rack reads from an in-sync follower in that
    /// rack if there is one, and otherwise from the leader (KIP-392).
    public String rack() {
        return rack;
    }

    /// The most records that one poll returns; default 500.
    public int maxPollRecords() {
        return maxPollRecords;
    }

    /// About how many records the broker may send ahead of the polls; default 100,000, and 50,000 in a group.
    public int bufferRecords() {
        return bufferRecords;
    }

    /// Returns how many bytes the broker may send ahead of the polls. One message may exceed this limit. The default is
    /// 16 MiB.
    public int bufferBytes() {
        return bufferBytes;
    }
}
