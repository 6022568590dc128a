package io.weirlog.simulation;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.core.Bug;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// The simulated machines and quorum with one known bug put back.
final class BuggySwitches extends SimSwitches {
    private final Bug bug;

    BuggySwitches(Bug bug) {
        this.bug = bug;
    }

    @Override
    protected boolean repliesBringTheirMetadata() {
        return bug != Bug.ROLES_OF_FORMER_LIFE;
    }

    @Override
    protected Optional<BrokerEpoch> cleanlyStopped(Optional<BrokerEpoch> noted, Optional<BrokerEpoch> former) {
        return bug == Bug.UNCLEAN_TAKEN_FOR_CLEAN ? former : super.cleanlyStopped(noted, former);
    }

    @Override
    protected List<UUID> directoriesOfWipedDisk(List<UUID> before, List<UUID> fresh) {
        return bug == Bug.WIPED_DISK_KEEPS_IDENTITY ? before : super.directoriesOfWipedDisk(before, fresh);
    }

    @Override
    protected MetadataEvent decided(MetadataEvent event, MetadataState before) {
        if (bug == Bug.PRODUCER_IDS_REPEAT
                && event instanceof MetadataEvent.ProducerIdsAllocated(var next)
                && next > Integer.MAX_VALUE) {
            return new MetadataEvent.ProducerIdsAllocated(before.nextProducerId() + 1);
        }
        // The epoch stays only where the leader goes on: elsewhere it rises because of that.
        if (bug != Bug.LET_GO_WITHIN_EPOCH
                || !(event instanceof MetadataEvent.PartitionChanged(var id, var name, var after, var election))
                || election.filter(one -> one.reason() == ElectionReason.REASSIGNED)
                        .isEmpty()) {
            return event;
        }
        var former = before.topics().byId(id).orElseThrow().partitions().get(after.partition());
        if (!former.leader().equals(after.leader())) {
            return event;
        }
        var image = new PartitionImage(
                after.partition(),
                after.replicas(),
                after.inSyncReplicas(),
                after.leader(),
                former.leaderEpoch(),
                after.partitionEpoch(),
                after.eligibleLeaderReplicas(),
                after.reassignment(),
                after.cleanSince(),
                after.lostPower(),
                after.review());
        return new MetadataEvent.PartitionChanged(id, name, image, Optional.empty());
    }

    @Override
    protected MetadataCommand applied(MetadataCommand command, MetadataState state) {
        if (bug != Bug.NO_COMPARE_AND_SET || !(command instanceof MetadataCommand.AlterIsr alter)) {
            return command;
        }
        var changes = new ArrayList<IsrChange>();
        for (var change : alter.changes()) {
            var now = state.topics()
                    .byId(change.partition().topicId())
                    .flatMap(topic -> topic.partition(change.partition().partition()))
                    .map(PartitionImage::partitionEpoch)
                    .orElse(change.partitionEpoch());
            changes.add(new IsrChange(change.partition(), change.leaderEpoch(), now, change.inSync()));
        }
        return new MetadataCommand.AlterIsr(alter.requestId(), alter.leader(), alter.leaderBrokerEpoch(), changes);
    }
}
