package io.weirlog.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.partition.ReplicaDamage;
import java.util.List;

/// Takes reports of damage in this broker's replicas, and serves the repairs of other brokers. Thread-safe.
public final class ReplicaRepairs {
    private final HostedPartitions hosted;
    private final ReplicaTransport transport;

    ReplicaRepairs(HostedPartitions hosted, ReplicaTransport transport) {
        this.hosted = hosted;
        this.transport = transport;
    }

    /// Reports that this broker's replica may be damaged within a range of offsets, in its batches or its indexes.
    /// The replica verifies the segments of that range, so a wrong or repeated report is harmless. Returns at once.
    public void damaged(TopicPartition id, OffsetRange range) {
        hosted.find(id).ifPresent(host -> host.repairs().reported(range));
    }

    /// Reports possible damage in the leader's replica, whose batches this broker has relayed. Returns at once.
    public void damagedAt(BrokerId leader, LeaderEpoch epoch, TopicPartition id, OffsetRange range) {
        // A repair request serves as the report, because the leader validates the batches that it reads for one.
        var _ = transport.fetch(leader, id, new RepairRequest(range, epoch, false));
    }

    /// The damage that this broker's replica has verified and not yet repaired.
    public ReplicaDamage damage(TopicPartition id) {
        return hosted.find(id).map(host -> host.repairs().damage()).orElse(ReplicaDamage.NONE);
    }

    /// Reads validated batches for the repair of another replica, in any role. Waits for the disk.
    public RepairAnswer readForRepair(TopicPartition id, RepairRequest request) {
        return hosted.find(id).map(host -> host.repairs().read(request)).orElseGet(RepairAnswer.Unavailable::new);
    }

    /// Gives up the [lost][ReplicaDamage#lost] ranges that lie wholly within a range. The replica asks the others once
    /// more, and fills the offsets that they do not supply with empty batches. Returns at once.
    ///
    /// @return the ranges that it gives up
    public List<OffsetRange> skipLost(TopicPartition id, OffsetRange within) {
        return hosted.find(id).map(host -> host.repairs().skip(within)).orElseGet(List::of);
    }
}
