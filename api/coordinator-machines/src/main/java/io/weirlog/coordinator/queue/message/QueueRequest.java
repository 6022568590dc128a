package io.weirlog.coordinator.queue.message;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The requests to a `QueueMachine`. Each gets exactly one reply: the one named here, or [QueueReply.Refused].
///
/// A field `request` is the same each time that a call is repeated.
public sealed interface QueueRequest {
    /// A request to a queue that must exist.
    sealed interface ToQueue extends QueueRequest {
        String queue();
    }

    /// Replies [QueueReply.Described].
    ///
    /// @param incarnation a new random number
    /// @param user is charged for the queue's memory
    /// @param offsets replace the settings' start for these partitions
    record Create(
            String queue,
            UUID request,
            long incarnation,
            String user,
            QueueSettings settings,
            Map<TopicPartition, Offset> offsets)
            implements QueueRequest {}

    /// Changes settings atomically, and writes nothing if they stay equal. The queue forgets its position and its open
    /// records in a topic that is removed. Replies [QueueReply.Described].
    ///
    /// @param change a pure function that does not throw
    /// @param offsets replace the settings' start for these partitions of added topics
    /// @param mayHold tests each topic that the queue would begin to hold
    record Alter(
            String queue,
            UUID request,
            UnaryOperator<QueueSettings> change,
            Map<TopicPartition, Offset> offsets,
            Predicate<String> mayHold)
            implements ToQueue {
        public Alter(
                String queue, UUID request, UnaryOperator<QueueSettings> change, Map<TopicPartition, Offset> offsets) {
            this(queue, request, change, offsets, _ -> true);
        }
    }

    /// Replies [QueueReply.Described].
    record Describe(String queue, Optional<JobList.Query> jobs) implements ToQueue {
        public Describe(String queue) {
            this(queue, Optional.empty());
        }
    }

    /// Replies [QueueReply.Controlled] with 1 if the queue remembers the request, and otherwise with 0.
    record CountApplied(String queue, UUID request) implements ToQueue {}

    /// Replies [QueueReply.Exported].
    record Export(String queue) implements ToQueue {}

    /// Seeks, and then applies the progress of an export. Replies [QueueReply.Controlled], with the number of
    /// partitions that have got theirs.
    ///
    /// @param partitions the seek must move each of them to an offset at or after the start of its progress
    /// @param caller lends its rights to a redrive that goes on
    record Import(Seek seek, NavigableMap<TopicPartition, Partition> partitions, Configurer caller) implements ToQueue {
        /// @param epochsByEnd the leader epochs of the log that the queue reads, by the offsets at which they end
        public record Partition(Progress progress, NavigableMap<Long, LeaderEpoch> epochsByEnd) {}

        @Override
        public String queue() {
            return seek.queue();
        }
    }

    /// Replies [QueueReply.Lost].
    record DescribeLosses(String queue, TopicId topic) implements ToQueue {}

    /// Replies [QueueReply.Listed], in the order of names.
    ///
    /// @param withGroupConfigs whether to list the queues that only store the configs of consumer groups
    /// @param onlyTransactional whether to list only the queues that have had pending receipts since the load
    record ListQueues(Optional<String> after, int countMax, boolean withGroupConfigs, boolean onlyTransactional)
            implements QueueRequest {
        public ListQueues(Optional<String> after, int countMax) {
            this(after, countMax, false, false);
        }
    }

    /// Moves the queue in some partitions, forgets their open records and voids their receipts. Replies
    /// [QueueReply.Described].
    ///
    /// @param others applies to all partitions that `starts` does not name, except those of the dead topic
    /// @param restores whether the positions come from a checkpoint, so that the records before them were finished
    /// @param beginnings for a restore, where the queue began, if not at the start of the log
    /// @param logStarts where the logs began when the seek was made; the queue may not have heard of that yet
    record Seek(
            String queue,
            UUID request,
            Map<TopicPartition, Start> starts,
            Optional<Start> others,
            boolean restores,
            Map<TopicPartition, Offset> beginnings,
            Map<TopicPartition, Offset> logStarts)
            implements ToQueue {
        public Seek(String queue, UUID request, Map<TopicPartition, Start> starts, Optional<Start> others) {
            this(queue, request, starts, others, false, Map.of(), Map.of());
        }
    }

    /// Applies an operator's action. Replies [QueueReply.Controlled].
    record Control(String queue, UUID request, Action action) implements ToQueue {}

    sealed interface Action {
        record SetPaused(boolean paused) implements Action {}

        /// Counts an unfinished job as gone, and voids its receipt.
        record DropJob(TopicPartition partition, Offset offset) implements Action {}

        /// Ends the wait of a job for its retry.
        record RetryJob(TopicPartition partition, Offset offset) implements Action {}

        record RetryAll() implements Action {}
    }

    /// Lets the queue read up to `count` more of its dead letters, as new jobs. Replies [QueueReply.Kicked].
    ///
    /// @param redriver present if this client has the letters appended to their original topics instead
    record Kick(String queue, UUID request, long count, Optional<Configurer> redriver, Optional<Single> single)
            implements ToQueue {
        public Kick(String queue, UUID request, long count, Optional<Configurer> redriver) {
            this(queue, request, count, redriver, Optional.empty());
        }

        public Kick(String queue, UUID request, long count) {
            this(queue, request, count, Optional.empty());
        }

        public boolean redrives() {
            return redriver.isPresent();
        }
    }

    /// Limits a kick to one letter.
    ///
    /// @param end one past the letter
    /// @param onlyCounts whether the kick changes nothing
    record Single(TopicPartition partition, long end, boolean onlyCounts) {}

    /// Replies [QueueReply.Accepted]. Waiting takes are refused.
    record Delete(String queue, UUID request) implements QueueRequest {}

    /// Applies the settlements at once, then waits for records. Replies [QueueReply.Taken].
    ///
    /// A repeated `request` gets the records that are still leased to it. If its earlier call still waits, that
    /// call ends without records.
    ///
    /// @param call distinguishes the calls with one `request`, for [Withdraw] and [LeaseVerdict.GiveBack]
    /// @param holder names the worker, stream or share member; may be empty
    record Take(String queue, UUID request, long call, String holder, List<Settlement> settlements, Wish wish)
            implements ToQueue {}

    /// The limits and filters of a take.
    ///
    /// @param bytesMax is exceeded by the first record if necessary
    /// @param leaseMillis empty for the queue's setting
    /// @param partitions if present, only records of these
    /// @param wholeBatches whether both limits may be exceeded to finish a batch (Kafka's `batch_optimized`)
    /// @param withoutSuspects whether to pass over the records that must run alone
    /// @param rights if present, only records of the readable topics
    /// @param promptJobs how many jobs the worker can begin at once. Those after them are leased ahead.
    record Wish(
            int jobsMax,
            long bytesMax,
            long waitMillis,
            OptionalLong leaseMillis,
            Optional<Set<TopicPartition>> partitions,
            boolean wholeBatches,
            boolean withoutSuspects,
            Optional<TopicRights> rights,
            int promptJobs) {
        public static final int ALL_PROMPT = Integer.MAX_VALUE;

        public Wish(
                int jobsMax,
                long bytesMax,
                long waitMillis,
                OptionalLong leaseMillis,
                Optional<Set<TopicPartition>> partitions,
                boolean wholeBatches) {
            this(
                    jobsMax,
                    bytesMax,
                    waitMillis,
                    leaseMillis,
                    partitions,
                    wholeBatches,
                    false,
                    Optional.empty(),
                    ALL_PROMPT);
        }

        public Wish passingSuspects(boolean passes) {
            return new Wish(
                    jobsMax, bytesMax, waitMillis, leaseMillis, partitions, wholeBatches, passes, rights, promptJobs);
        }

        /// A take without prompt jobs does not wait, because the next job may be one that is never leased ahead.
        public Wish aheadAfter(int jobs) {
            return new Wish(
                    jobsMax,
                    bytesMax,
                    jobs == 0 ? 0 : waitMillis,
                    leaseMillis,
                    partitions,
                    wholeBatches,
                    withoutSuspects,
                    rights,
                    jobs);
        }

        public Wish withRights(TopicRights granted, long newWaitMillis) {
            return new Wish(
                    jobsMax,
                    bytesMax,
                    newWaitMillis,
                    leaseMillis,
                    partitions,
                    wholeBatches,
                    withoutSuspects,
                    Optional.of(granted),
                    promptJobs);
        }

        public static Wish of(int jobsMax, long bytesMax, long waitMillis) {
            return new Wish(jobsMax, bytesMax, waitMillis, OptionalLong.empty(), Optional.empty(), false);
        }
    }

    /// Reports that a take's reply will reach no worker. A waiting take ends without records. The records of an
    /// answered one are given back, unless another call may have them too. Replies [QueueReply.Accepted].
    record Withdraw(String queue, UUID request, long call) implements ToQueue {}

    /// Reports that a worker has left its stream, and has got no records after those of take `request`. The stream's
    /// later takes end, and their records are given back. Replies [QueueReply.Accepted].
    ///
    /// @param request its first half names the stream, and its second half counts the stream's takes
    record GiveBackAfter(String queue, UUID request) implements ToQueue {}

    /// Ends a waiting take early, without records. An answered one keeps its leases. Replies [QueueReply.Accepted].
    record EndWait(String queue, UUID request) implements ToQueue {}

    /// Replies [QueueReply.Settled].
    record Settle(String queue, List<Settlement> settlements) implements ToQueue {}

    /// Applies a verdict to all records that are leased to a holder. Any verdict but [LeaseVerdict.Extend] also ends
    /// the
    /// holder's waiting takes for these partitions. Replies [QueueReply.Accepted].
    ///
    /// @param partitions if present, only records of these
    record SettleHeld(String queue, String holder, Optional<Set<TopicPartition>> partitions, LeaseVerdict verdict)
            implements ToQueue {}

    /// Answers a demand that this machine instance has sent. Replies [QueueReply.Accepted].
    record Offered(Demand demand, Offer offer) implements QueueRequest {}

    /// Waits for dying records of any one queue, and leases them to a mover. Replies [QueueReply.Dying].
    ///
    /// The mover copies them and sends [Hold] in the same transaction. Otherwise it settles them with
    /// [LeaseVerdict.Retry] or [LeaseVerdict.Gone], or lets the lease expire. They stay dying however often that
    /// happens.
    record TakeDying(int recordsMax, long bytesMax, long waitMillis, long leaseMillis) implements QueueRequest {}

    /// Reports why a mover could not copy dying records. Replies [QueueReply.Accepted].
    record Obstructed(String queue, List<Obstacle> obstacles) implements ToQueue {}

    /// A transaction that is known to be open, and whose end will reach this coordinator.
    ///
    /// @param number counts the producer's transactions
    record Transaction(long producerId, int number) {}

    /// Makes the records of all receipts pending in a transaction, or none. They are done if it commits, and leased as
    /// before if it aborts. May be repeated. Replies [QueueReply.Accepted].
    record Hold(String queue, Transaction transaction, List<Receipt> receipts) implements ToQueue {}

    /// Ends a transaction in all queues of this coordinator. Replies [QueueReply.TransactionEnded].
    record EndTransaction(long producerId, int transaction, boolean commits) implements QueueRequest {}
}
