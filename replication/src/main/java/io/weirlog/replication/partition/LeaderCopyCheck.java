package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.DamagedLog;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the offsets of a closed log from the leader, to prove that the log holds no last good copy (L3). The leader
/// validates each batch. If it meets damage, the check fails, and the leader can still repair it from the closed log.
///
/// @param highWatermark the leader must have every offset before it, unless it has deleted that offset
/// @param ended learns on the owner's thread whether the log may be replaced
record LeaderCopyCheck(
        PartitionContext host,
        HostServices services,
        DamagedLog log,
        BrokerId leader,
        Offset highWatermark,
        Consumer<Boolean> ended) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCopyCheck.class);

    void checkFrom(Offset from) {
        try {
            host.runOnDisk(log.repair().directory(), () -> ask(from));
        } catch (RejectedExecutionException e) {
            end(false);
        }
    }

    private void ask(Offset from) {
        try {
            log.requestFrom(from).ifPresentOrElse(this::send, () -> end(true));
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot be compared with its leader: {}", host.name(), e.toString());
            end(false);
        }
    }

    private void send(RepairRequest request) {
        var _ = services.transport()
                .fetch(leader, host.assignment().id(), request)
                .thenAccept(answer -> take(request, answer));
    }

    private void take(RepairRequest request, RepairAnswer answer) {
        var from = request.range().from();
        var next = switch (answer) {
            case RepairAnswer.Batches batches -> batches.next();
            case RepairAnswer.Deleted(var start) -> start;
            // The leader may lack the uncommitted rest of this epoch, which a follower would truncate anyway.
            case RepairAnswer.Absent() ->
                from.isBefore(highWatermark) ? from : request.range().to();
            case RepairAnswer.Damaged _, RepairAnswer.Declined(), RepairAnswer.Unavailable() -> from;
        };
        if (next.isAfter(from)) {
            checkFrom(next);
        } else {
            end(false);
        }
    }

    private void end(boolean hasCopy) {
        host.later(() -> ended.accept(hasCopy));
    }
}
