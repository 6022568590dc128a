package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.DamagedLog;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.replication.core.RepairMachine;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the offsets of a closed log from the leader, to prove that the log holds no last good copy (L3). The leader
/// validates each batch. If it meets damage, the check fails, and the leader can still repair it from the closed log.
///
/// @param committedEnd see [RepairMachine#provenEnd]
/// @param ended learns on the owner's thread the offset at which the check has failed, if any
record LeaderCopyCheck(
        PartitionContext host,
        HostServices services,
        DamagedLog log,
        BrokerId leader,
        Offset committedEnd,
        Consumer<Optional<Offset>> ended) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCopyCheck.class);

    void checkFrom(Offset from) {
        try {
            host.runOnDisk(log.repair().directory(), () -> ask(from));
        } catch (RejectedExecutionException e) {
            end(Optional.of(from));
        }
    }

    private void ask(Offset from) {
        try {
            log.requestFrom(from).ifPresentOrElse(this::send, () -> end(Optional.empty()));
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot be compared with its leader: {}", host.name(), e.toString());
            end(Optional.of(from));
        }
    }

    private void send(RepairRequest request) {
        var _ = services.transport()
                .fetch(leader, host.assignment().id(), request)
                .thenAccept(answer -> take(request, answer));
    }

    private void take(RepairRequest request, RepairAnswer answer) {
        var from = request.range().from();
        var next = RepairMachine.provenEnd(request.range(), answer, committedEnd);
        if (next.isAfter(from)) {
            checkFrom(next);
        } else {
            end(Optional.of(from));
        }
    }

    private void end(Optional<Offset> failedAt) {
        host.later(() -> ended.accept(failedAt));
    }
}
