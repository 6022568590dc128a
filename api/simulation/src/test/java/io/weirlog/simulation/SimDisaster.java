package io.weirlog.simulation;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.backup.CheckpointPort;
import java.util.Optional;
import java.util.Random;

/// Loses the cluster at a random moment, restores it into a new one, and plays a [Sequel].
///
/// It copies the store, the metadata and the disks at that moment, and continues from the copies when the run has
/// ended. So the disaster meets all workloads and faults, and their oracles need not know of it.
///
/// The store never hides checkpoints, notes or marks from a listing, and no object while the operator takes newer
/// heads. Users and clusters of version 0.3.0 are left out.
final class SimDisaster implements Activity {
    private final ClusterSim first;
    private final Random random;
    private Optional<Aftermath> aftermath = Optional.empty();

    SimDisaster(ClusterSim first) {
        this.first = first;
        this.random = first.world.random("disaster");
    }

    @Override
    public void start() {
        var calmMicros = first.plan.calmMicros();
        first.archive.ifPresent(
                archive -> first.world.after(random.nextLong(calmMicros / 3, calmMicros), () -> strike(archive.store)));
    }

    private void strike(SimStore store) {
        var image = MetadataImage.of(first.metadata.latest());
        var checkpoints = new CheckpointPort(store.sound, image.archivePrefix().orElseThrow());
        // A restore may fall back on any checkpoint, and a cluster that returns writes more.
        if (checkpoints.newestTime().isPresent()
                && isArchived(image)
                && (first.queues.isEmpty()
                        || first.isCalm()
                        || checkpoints.images().anyMatch(SimDisaster::hasJobs))
                && !wouldEndArchive(image)
                && checkpoints.images().allMatch(SimDisaster::isArchived)) {
            first.world.say(() -> "copy of the cluster and the store for the disaster");
            aftermath = Optional.of(
                    new Aftermath(first, first.world.nowMillis(), SimSite.Copy.of(first), store.copy(), random));
        } else if (!first.isCalm()) {
            first.world.after(200_000, () -> strike(store));
        }
    }

    /// A cluster that returns completes a pending switch-off, and then has no backup to restore.
    private boolean wouldEndArchive(MetadataImage image) {
        return first.plan.archive().orElseThrow().sequel() == Sequel.OLD_CLUSTER_RETURNS
                && TopicConfigs.effective(
                                image.topic(ClusterSim.TOPIC).orElseThrow().configs())
                        .isSwitchingOff();
    }

    private static boolean hasJobs(MetadataImage image) {
        return image.topic(SimQueues.NAME)
                .flatMap(topic -> topic.archiveHead(0))
                .filter(head -> head.contents().isPresent())
                .isPresent();
    }

    private static boolean isArchived(MetadataImage image) {
        return image.topic(ClusterSim.TOPIC)
                .filter(topic -> TopicConfigs.effective(topic.configs()).isArchived())
                .isPresent();
    }

    @Override
    public void afterwards() {
        aftermath.ifPresent(scene -> {
            var sequel = first.plan.archive().orElseThrow().sequel();
            first.world.say(() -> "disaster, and then " + sequel);
            first.world.dropEvents();
            first.schemas.ifPresent(schemas -> schemas.oracle.goBackTo(scene.millis()));
            scene.store().living.add(scene.lost().history(), scene.lost().state());
            new SimHost(first, "operator").enter(() -> sequel.story.accept(scene));
            first.world.count("disaster: " + sequel);
            first.world.tookEffect(Operation.CLUSTER_RESTORE);
        });
    }
}
