package io.weirlog.replication.partition;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import java.util.Optional;

/// The snapshot of a partition that readers use. The owner replaces it as a whole, so that its epoch and watermark are
/// consistent (R6).
public sealed interface PartitionView {
    /// Returns the log if it is open, in either role.
    default Optional<PartitionLog> openLog() {
        return this instanceof Open open ? Optional.of(open.log()) : Optional.empty();
    }

    /// The partition's log is being opened or recovered, or its role is about to change.
    record Opening() implements PartitionView {}

    /// The partition's log is open, in either role.
    sealed interface Open extends PartitionView {
        LeaderEpoch epoch();

        Offset highWatermark();

        PartitionLog log();

        Optional<ArchiveHead> archive();

        /// The partition's start as clients see it, which may be in the archive.
        Offset start();
    }

    /// This broker leads the partition.
    ///
    /// @param epochStart the first offset of the leader epoch; all records that earlier leaders acknowledged lie
    ///     before it
    record Leading(LeaderEpoch epoch, Offset epochStart, Offset highWatermark, PartitionLog log) implements Open {
        Leading withHighWatermark(Offset newHighWatermark) {
            return new Leading(epoch, epochStart, newHighWatermark, log);
        }

        /// The archive head of a tiered partition. It covers all records that had left the log before this call (A2).
        @Override
        public Optional<ArchiveHead> archive() {
            return log.tier().head();
        }

        @Override
        public Offset start() {
            return log.tier().start();
        }

        /// Returns whether the high watermark is certain to be at least that of any earlier leader (KIP-207). Until
        /// then it must not be reported to clients as the end of the log.
        public boolean knowsItsEnd() {
            return !highWatermark.isBefore(epochStart);
        }

        /// Returns the later of the high watermark and the epoch's start. No earlier leader has served or acknowledged
        /// records beyond it. Records between the watermark and this offset cannot be read yet.
        public Offset comingEnd() {
            return knowsItsEnd() ? highWatermark : epochStart;
        }
    }

    /// Another broker leads the partition, or none, and this one has a copy.
    ///
    /// @param highWatermark the leader's high watermark, as far as this broker knows it
    record Following(LeaderEpoch epoch, Offset highWatermark, PartitionLog log) implements Open {
        Following withHighWatermark(Offset newHighWatermark) {
            return new Following(epoch, newHighWatermark, log);
        }

        /// The archive head of a tiered partition. If this broker's metadata lag, it may end before the log begins.
        @Override
        public Optional<ArchiveHead> archive() {
            return log.tier().head();
        }

        @Override
        public Offset start() {
            var head = archive();
            return head.isPresent() ? head.get().start() : log.logStartOffset();
        }
    }

    /// The partition is offline until an operator or a restart repairs it, or its full disk has room again.
    record Failed(Cause cause, String message) implements PartitionView {
        public enum Cause {
            /// The disk is full. The replica resumes by itself once there is room.
            NO_ROOM,
            /// The replica has failed together with its data directory.
            DIRECTORY,
            /// The journal of its data directory cannot be replayed.
            JOURNAL,
            /// The node lacks the heap or the files for the log, which is untouched. It opens once there is room.
            NODE_FULL,
            OTHER
        }

        /// The messages of replicas that fail with their data directory. Clients see them, so they name no path.
        public static final String WRITE_FAILED = "the log failed and takes no more writes until the node restarts";

        public static final String DIRECTORY_FAILED = "its data directory has failed";

        /// The suffix of the message of a replica that resumes by itself once its disk has room.
        static final String UNTIL_ROOM = "once there is room";

        /// Returns whether the only problem is a full disk.
        public boolean awaitsRoom() {
            return cause == Cause.NO_ROOM;
        }
    }

    /// The partition was closed or deleted.
    record Closed() implements PartitionView {}
}
