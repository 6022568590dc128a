package io.weirlog.simulation;

import io.grpc.*;
import io.grpc.stub.ClientCalls;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.Uuids;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.EmptyTrashRequest;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.TrashServiceGrpc;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/// A person who creates, changes, deletes and restores the topics of a primary.
final class MirrorAdmin {
    static final String UNDONE = "undone";

    private static final int TOPICS_MAX = 10;
    private static final int PARTITIONS_MAX = 3;
    private static final long RESTORE_SECONDS = 10;

    private final MirrorSim sim;
    private final MirrorSite site;
    private final VirtualProcess process;
    private final Random random;

    /// Starts to work.
    MirrorAdmin(MirrorSim sim, MirrorSite site) {
        this.sim = sim;
        this.site = site;
        this.process = sim.start("admin of " + site);
        this.random = process.random();
        process.spawn(() -> {
            while (true) {
                process.sleep(random.nextLong(1_200_000));
                if (sim.has(MirrorTrait.MIRRORED_CHANGES)) {
                    change();
                }
                if (sim.has(MirrorTrait.MIRRORED_LOGINS)) {
                    sim.oracle.logins.change(site, random);
                }
                if (sim.has(MirrorTrait.MIRRORED_DELETIONS)) {
                    deleteRecords();
                }
                if (sim.has(MirrorTrait.MIRRORED_TRASH) && random.nextInt(4) == 0) {
                    deleteAndRestore();
                }
                if (sim.has(MirrorTrait.MIRRORED_ERASURES)) {
                    erase();
                }
                if (sim.has(MirrorTrait.MIRRORED_ARCHIVE) && random.nextInt(8) == 0) {
                    declineArchive();
                }
            }
        });
    }

    void kill() {
        process.kill();
    }

    private void change() {
        var plain = site.topic(MirrorClients.PLAIN).orElseThrow();
        switch (random.nextInt(5)) {
            case 0 -> {
                if (site.living().count() < TOPICS_MAX) {
                    site.call(
                            AdminServiceGrpc.getCreateTopicMethod(),
                            SomeRequests.topicRequest(sim.newName("topic"), 1));
                }
            }
            case 1 ->
                site.call(
                        AdminServiceGrpc.getCreatePartitionsMethod(),
                        SomeRequests.partitionsRequest(plain.name, Math.min(PARTITIONS_MAX, plain.logs.size() + 1)));
            case 2 -> alter(TopicConfigs.MESSAGE_TIMESTAMP_TYPE, "LogAppendTime");
            default -> alter(TopicConfigs.RETENTION_MS, Long.toString(random.nextLong(1L << 30, 1L << 31)));
        }
    }

    private void alter(String key, String value) {
        var request = AlterTopicRequest.newBuilder().setName(MirrorClients.PLAIN);
        if (random.nextInt(4) == 0) {
            request.addDeleteConfigs(key);
        } else {
            request.putSetConfigs(key, value);
        }
        site.call(AdminServiceGrpc.getAlterTopicMethod(), request.build());
    }

    private void deleteRecords() {
        var log = site.topic(MirrorClients.PLAIN).orElseThrow().logs.getFirst();
        MirrorClients.deleteRecords(site, log.topic.name, 0, Math.max(0, log.end - random.nextInt(4)));
    }

    /// Erases plain records, or takes a topic one step further through its creation, deletion and erasure.
    private void erase() {
        var undone = site.topic(UNDONE);
        var trashed = MirrorTopicOracle.image(site).trash().deleted().keySet().stream()
                .filter(site.topics::containsKey)
                .findFirst();
        if (random.nextInt(3) == 0) {
            var log = site.topic(MirrorClients.PLAIN).orElseThrow().logs.getFirst();
            var request = SomeRequests.deletionRequest(log.topic.name, random.nextLong(log.end + 1)).toBuilder();
            site.call(
                    AdminServiceGrpc.getDeleteRecordsMethod(),
                    request.setErase(true).build());
        } else if (undone.isPresent()) {
            undone.filter(WatchedTopic::isOpen).ifPresent(topic -> delete(sim, topic));
        } else if (trashed.isPresent() && random.nextBoolean()) {
            var request = EmptyTrashRequest.newBuilder()
                    .setTopic(trashed.get().value().toString());
            site.call(TrashServiceGrpc.getEmptyTrashMethod(), request.build());
        } else {
            site.call(AdminServiceGrpc.getCreateTopicMethod(), SomeRequests.topicRequest(UNDONE, 1));
        }
    }

    private void declineArchive() {
        var request = AlterTopicRequest.newBuilder()
                .setName(MirrorClients.PLAIN)
                .putSetConfigs(TopicConfigs.REMOTE_STORAGE_ENABLE, "false")
                .putSetConfigs(TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE, "true");
        site.call(AdminServiceGrpc.getAlterTopicMethod(), request.build());
    }

    private void deleteAndRestore() {
        var topic = site.topic(UNDONE).filter(WatchedTopic::isOpen);
        if (topic.isPresent() && delete(sim, topic.get()) && random.nextInt(4) > 0) {
            process.sleep(random.nextLong(1_000_000));
            restore(site);
        }
    }

    static boolean delete(MirrorSim sim, WatchedTopic topic) {
        sim.oracle.doomed.add(topic.id);
        var request = DeleteTopicRequest.newBuilder().setName(topic.name).setTopicId(Uuids.bytes(topic.id));
        return topic.site
                .call(AdminServiceGrpc.getDeleteTopicMethod(), request.build())
                .isPresent();
    }

    /// Continues a restore that has ended early, which would otherwise prevent a demotion.
    static void finishRestore(MirrorSim sim, MirrorSite site) {
        sim.await(() -> "the restore in " + site + " does not end", () -> {
            var isUnfinished = site.topic(UNDONE)
                    .filter(topic -> !topic.isOpen() && topic.mark.isEmpty())
                    .isPresent();
            if (isUnfinished) {
                restore(site);
            }
            return !isUnfinished;
        });
    }

    private static void restore(MirrorSite site) {
        var request = RestoreTrashRequest.newBuilder()
                .setTopic(UNDONE)
                .setNewName(UNDONE)
                .setAcceptLoss(true);
        var options = CallOptions.DEFAULT.withDeadlineAfter(RESTORE_SECONDS, TimeUnit.SECONDS);
        try {
            ClientCalls.blockingServerStreamingCall(
                            site.channel(), TrashServiceGrpc.getRestoreTrashMethod(), options, request.build())
                    .forEachRemaining(response -> {
                        if (response.hasTopic()) {
                            site.world.say(() -> "restore in " + site + ": " + response.getTopic());
                            site.world.count("mirror: source's topic "
                                    + response.getTopic().getState());
                        }
                    });
        } catch (StatusRuntimeException e) {
            site.world.say(() -> "the restore in " + site + " fails: " + e);
        }
    }
}
