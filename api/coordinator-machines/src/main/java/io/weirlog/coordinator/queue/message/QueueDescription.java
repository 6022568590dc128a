package io.weirlog.coordinator.queue.message;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A queue's settings and figures, for clients, metrics and `explain`.
///
/// @param user the creator, who is charged `memoryBytes`
/// @param missingTopics topics of the settings that do not exist, the dead topic included
/// @param totals include partitions that the queue no longer has
/// @param deadLetters copied to the dead topic and not kicked
/// @param deletedLetters deleted from the dead topic before a kick
/// @param full present while a limit keeps the queue from opening more records, or from reading all partitions
/// @param holders the hundred with the most leased records, the largest first
/// @param hotKey the key that blocks the most records
/// @param nowMillis the time of the description, up to which the ages of records count
public record QueueDescription(
        String name,
        String user,
        QueueSettings settings,
        List<Partition> partitions,
        List<String> missingTopics,
        Backlog backlog,
        Totals totals,
        long deadLetters,
        long deletedLetters,
        int waitingTakes,
        long memoryBytes,
        Optional<Limit> full,
        List<Holder> holders,
        Optional<HotKey> hotKey,
        List<Obstacle> obstacles,
        long nowMillis) {
    public enum Limit {
        OPEN_RECORDS,
        MEMORY
    }

    /// The counts of unfinished records. Each record is in exactly one.
    ///
    /// @param unread records after the cursor, as the leaders reported some seconds ago at most, and kicked letters
    /// @param ready open records that the next take can get
    /// @param waiting for the time of their retry
    /// @param blocked behind an earlier record with their key
    /// @param pending in a worker's transaction
    /// @param dying on their way to the dead topic
    public record Backlog(long unread, long ready, long leased, long waiting, long blocked, long pending, long dying) {
        public long open() {
            return ready + leased + waiting + blocked + pending + dying;
        }

        /// Kafka's lag of a share partition (KIP-1226).
        public long lag() {
            return unread + open();
        }

        public Backlog plus(Backlog that) {
            return new Backlog(
                    unread + that.unread,
                    ready + that.ready,
                    leased + that.leased,
                    waiting + that.waiting,
                    blocked + that.blocked,
                    pending + that.pending,
                    dying + that.dying);
        }
    }

    /// @param ofDeadTopic such a partition is read only after a kick
    /// @param start all records before it are finished (Kafka's start offset); empty until the leader has resolved
    ///     it
    /// @param cursor the first offset that was never opened
    /// @param epoch the leader epoch of the offset before the cursor, if it is known
    /// @param end the high watermark; empty until the leader has reported it
    /// @param oldestMillis the timestamp of the first unfinished record's batch
    /// @param trouble present while the leader cannot be asked, or a job cannot be read
    /// @param suspects open records that run alone, because they may have crashed a worker
    /// @param began where the queue began, while the log has earlier records; otherwise 0
    /// @param forbidden whether none of the latest workers may read the topic
    public record Partition(
            String topic,
            TopicPartition partition,
            boolean ofDeadTopic,
            Optional<Offset> start,
            Optional<Offset> cursor,
            Optional<LeaderEpoch> epoch,
            Optional<Offset> end,
            Backlog backlog,
            Totals totals,
            OptionalLong oldestMillis,
            Optional<Trouble> trouble,
            long began,
            boolean forbidden,
            long suspects) {}

    public record Trouble(String why, long sinceWallMillis) {}

    public record Holder(String name, long leased) {}

    /// @param offset the offset of the open record that the others wait for; the machine knows only the hash of its key
    public record HotKey(String topic, int partition, Offset offset, long blocked) {}

    /// The earliest timestamp among the partitions' first unfinished records. Kafka's clients write -1 for none.
    public OptionalLong oldestMillis() {
        return partitions.stream()
                .flatMapToLong(each -> each.oldestMillis().stream())
                .filter(millis -> millis >= 0)
                .min();
    }
}
