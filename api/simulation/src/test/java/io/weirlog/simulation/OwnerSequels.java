package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.BrokerArchiveStatus;
import io.weirlog.v1.EndRecoveryRequest;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.ResumeArchiveRequest;
import io.weirlog.v1.ResumeArchiveResponse;
import java.util.Optional;

/// The sequels in which two histories share a folder. [LivingHistories] judges their sweeps.
final class OwnerSequels {
    private OwnerSequels() {}

    /// The lost cluster gets power again: before the restore, after it, or after the adoption. It deletes its topic.
    static void oldClusterReturns(Aftermath scene) {
        var site = scene.newCluster("new", ArchivePlan.KEEP_MILLIS);
        var operator = new BackupOperator(site);
        var early = scene.random().nextInt(3) == 0 ? Optional.of(revive(scene)) : Optional.<SimSite>empty();
        var topic = scene.restoreInto(site);
        var isAdopted = scene.random().nextBoolean();
        if (isAdopted) {
            operator.flush(topic);
            operator.adopt(
                    early.map(running -> SimSite.Copy.of(running.cluster)).orElse(scene.lost()));
        }
        var old = early.orElseGet(() -> revive(scene));
        if (isAdopted) {
            scene.store().living.remove(old.cluster.name);
        }
        // The disk faults of the run may have left it without a broker that takes the request.
        old.cluster.metadata.setUp(new MetadataCommand.DeleteTopic(
                old.cluster.metadata.newRequest(), new TopicRef.ById(ClusterSim.TOPIC)));
        site.disturb();
        scene.awaitSweeps();
        topic.write(site);
        scene.awaitSweeps();
        old.end();
        topic.checkServed(site);
        operator.flush(topic);
    }

    private static SimSite revive(Aftermath scene) {
        scene.store().living.remove(scene.lost().history());
        return scene.startCopy("old", scene.lost());
    }

    /// The new cluster is copied, goes on and is lost. The copy starts in its place, and takes a new folder.
    static void olderCopy(Aftermath scene) {
        var random = scene.random();
        var original = scene.newCluster("new", ArchivePlan.KEEP_MILLIS);
        var later = scene.restoreInto(original);
        if (random.nextBoolean()) {
            new BackupOperator(original).flush(later);
        }
        var copy = SimSite.Copy.of(original.cluster);
        var topic = later.copyAs(later.name);
        var laterId = scene.first().schemas.map(schemas -> schemas.registerAt(original));
        later.write(original);
        new BackupOperator(original).flush(later);
        if (random.nextBoolean()) {
            scene.awaitSweeps();
        }
        var lost = original.end();

        var site = scene.startCopy("copy", copy);
        var operator = new BackupOperator(site);
        site.disturb();
        var forks = random.nextBoolean();
        if (forks) {
            topic.write(site);
        }
        scene.awaitSweeps();
        site.await(
                "report that its folder is taken",
                () -> operator.status("").getBrokersList().stream().anyMatch(BrokerArchiveStatus::getFolderTaken));
        var takesHeads = random.nextInt(3) > 0;
        resume(site, takesHeads).getHeadsList().stream()
                .filter(head -> head.getTaken() && head.getTopic().equals(topic.name))
                .forEach(head -> topic.continueWith(later, head.getPartition(), head.getEndOffset()));
        check(
                forks || !takesHeads || topic.isCompacted || later.beyond(topic).isEmpty(),
                "lost: the newer heads lack the offsets %s",
                later.beyond(topic));
        laterId.ifPresent(id -> checkSchemas(scene.first().schemas.orElseThrow(), site, id, takesHeads));
        topic.write(site);
        operator.flush(topic);
        topic.checkServed(site);

        var beside = operator.restore(
                scene.request().setBackup(lost.backup()).setTopic(later.name).setNewName("later"));
        operator.adopt(lost);
        scene.awaitSweeps();
        beside.checkServed(site);
        site.await("repair its archive", () -> operator.isWhole(topic.name));
    }

    /// A garbled read may cost the other history's newest schemas, because a resumption accepts damage.
    private static void checkSchemas(SimSchemas schemas, SimSite site, int laterId, boolean takesHeads) {
        check(
                !takesHeads
                        || site.cluster.plan.storeLies()
                        || schemas.versionsAt(site).stream().anyMatch(version -> version.getId() == laterId),
                "S6: the newer heads come without the id %s",
                laterId);
        schemas.registerAt(site);
    }

    private static ResumeArchiveResponse resume(SimSite site, boolean takesHeads) {
        var resumed = site.insist(
                BackupServiceGrpc.getResumeArchiveMethod(),
                ResumeArchiveRequest.newBuilder().setTakeNewerHeads(takesHeads).build());
        site.await(
                "end its recovery",
                () -> !site.image().isRecovering()
                        || site.call(
                                        RecoveryServiceGrpc.getEndRecoveryMethod(),
                                        EndRecoveryRequest.getDefaultInstance())
                                .isPresent());
        return resumed;
    }
}
