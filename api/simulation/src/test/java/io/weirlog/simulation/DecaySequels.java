package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.CheckpointPort;
import io.weirlog.v1.ArchiveRange;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.RepairArchiveRequest;
import io.weirlog.v1.RestoreState;
import java.util.Optional;
import java.util.UUID;

/// The sequels in which the store loses an object for good, or a bit of it.
final class DecaySequels {
    private DecaySequels() {}

    /// @param records empty for a manifest or a page, which can be rebuilt
    private record Victim(String key, Optional<ArchivedObject> records) {
        boolean covers(long start, long end) {
            return records.filter(object -> object.start().value() <= start
                            && end <= object.end().value())
                    .isPresent();
        }
    }

    /// Harms one object of the topic's first partition, if that has any.
    private static Optional<Victim> harm(Aftermath scene, TopicImage topic, boolean flips) {
        var random = scene.random();
        return topic.archiveHead(0).filter(head -> head.contents().isPresent()).map(head -> {
            var stored = StoredHead.read(scene.store().ever, head);
            var key = stored.keys()
                    .get(
                            random.nextInt(4) == 0
                                    ? 0
                                    : random.nextInt(stored.keys().size()));
            scene.first().world.say(() -> "store: " + (flips ? "damages " : "loses ") + key);
            scene.store()
                    .sound
                    .objects()
                    .computeIfPresent(
                            key,
                            (_, bytes) -> flips ? SimStore.flipped(bytes, random.nextInt(bytes.length), random) : null);
            return new Victim(
                    key,
                    stored.objects().stream()
                            .filter(object -> object.key().equals(key))
                            .findFirst());
        });
    }

    /// A restore names the lost records, gives them up only on request, and returns all others.
    static void decayedBackup(Aftermath scene) {
        var checkpoints = new CheckpointPort(scene.store().sound, scene.lost().backup());
        var victim = harm(
                scene,
                checkpoints
                        .at(checkpoints.newestTime().orElseThrow())
                        .topic(ClusterSim.TOPIC)
                        .orElseThrow(),
                scene.random().nextBoolean());
        var site = scene.newCluster("new", ArchivePlan.KEEP_MILLIS);
        var operator = new BackupOperator(site);
        var request = scene.request();
        var result = operator.once(request);
        if (!BackupOperator.lost(result).isEmpty()) {
            check(result.getState() == RestoreState.RESTORE_STATE_FAILED, "lost: a restore succeeds with %s", result);
            request.setAcceptLoss(true);
        }
        result = operator.finish(request, ClusterSim.TOPIC_NAME);
        var topic = operator.promised(result);
        for (var range : BackupOperator.lost(result)) {
            check(
                    victim.filter(one -> one.covers(range.getStartOffset(), range.getEndOffset()))
                            .isPresent(),
                    "lost: %s costs a restore %s",
                    victim,
                    range);
            topic.mayLack(range.getStartOffset(), range.getEndOffset());
        }
        site.disturb();
        topic.checkServed(site);
        topic.write(site);
        operator.flush(topic);
    }

    /// A running cluster repairs a loss by itself if its disks have the records. Otherwise it reports the loss, and
    /// serves all other records once the operator has given it up.
    static void decayingArchive(Aftermath scene) {
        var site = scene.newCluster("new", ArchivePlan.KEEP_MILLIS);
        var operator = new BackupOperator(site);
        var request = scene.request();
        var topic = scene.restoreInto(site, request);
        operator.flush(topic);
        var keepsAll =
                request.getConfigsOrThrow(TopicConfigs.LOCAL_RETENTION_BYTES).equals(Aftermath.LIKE_RETENTION);
        if (keepsAll && !topic.isCompacted) {
            // An archive may begin with markers or aborted records, which no reader is owed but a repair needs.
            var archived = site.topic(topic.name);
            site.await(
                    "fill its disks",
                    () -> site.allLogs(
                            topic.name,
                            (replica, log) -> !log.logStartOffset()
                                    .isAfter(archived.archiveHead(replica.id().partition())
                                            .orElseThrow()
                                            .start())));
        }
        var victim = harm(scene, site.topic(topic.name), false).orElseThrow();
        site.disturb();
        topic.write(site);
        site.settle();
        victim.records()
                .filter(_ -> !keepsAll && !topic.isCompacted)
                .ifPresent(object -> giveUpIfReported(site, topic, object));
        site.await("repair " + victim.key(), () -> operator.isWhole(topic.name));
        operator.flush(topic);
        topic.checkServed(site);
    }

    private static void giveUpIfReported(SimSite site, OwedTopic topic, ArchivedObject object) {
        var operator = new BackupOperator(site);
        var range = ArchiveRange.newBuilder()
                .setStartOffset(object.start().value())
                .setEndOffset(object.end().value());
        site.await(
                "repair or report " + object,
                () -> operator.isWhole(topic.name)
                        || operator.status(topic.name).getTopics(0).getLossesList().stream()
                                .anyMatch(loss -> loss.getPartition() == 0
                                        && loss.getOffsets().getEndOffset() == range.getEndOffset()));
        var request = RepairArchiveRequest.newBuilder()
                .setTopic(topic.name)
                .setPartition(0)
                .setGiveUp(range)
                .setRequestId(Uuids.bytes(UUID.randomUUID()));
        site.await("give up " + object, () -> {
            site.call(ClusterServiceGrpc.getRepairArchiveMethod(), request.build())
                    .ifPresent(answer -> {
                        site.note(answer);
                        // A failing store ends a repair with its consent. Its id would only fetch that outcome again.
                        if (answer.getDone()) {
                            request.setRequestId(Uuids.bytes(UUID.randomUUID()));
                        }
                    });
            return operator.isWhole(topic.name);
        });
        if (StoredHead.read(
                        site.store.ever, site.topic(topic.name).archiveHead(0).orElseThrow())
                .objects()
                .stream()
                .anyMatch(ArchivedObject::isGap)) {
            site.cluster.world.count("disaster: lost range given up");
            topic.mayLack(range.getStartOffset(), range.getEndOffset());
        }
    }
}
