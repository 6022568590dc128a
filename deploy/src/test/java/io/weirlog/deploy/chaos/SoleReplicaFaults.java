package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import java.util.Collections;
import java.util.Map;
import java.util.SplittableRandom;

/// The faults that even a partition with one replica must survive. The workloads' other replicas would hide a loss, so
/// each fault brings a topic of its own.
final class SoleReplicaFaults {
    private static final int RECORDS = 10;

    private final Stage stage;
    private final Nodes nodes;
    private final Episode episode;
    private final int id;
    private final OwnTopic topic;

    SoleReplicaFaults(Stage stage, Episode episode, SplittableRandom random, int id) {
        this.stage = stage;
        this.nodes = stage.nodes;
        this.episode = episode;
        this.id = id;
        this.topic = new OwnTopic(stage, "sole-" + random.nextInt(1_000_000));
    }

    /// A move deletes the former replica, so the new one must be durable even with `page-cache` (R8).
    void afterMove(Nodes.Action powerCut) throws Exception {
        fill("page-cache");
        topic.moveTo(id % nodes.permanent().size() + 1);
        topic.moveTo(id);
        nodes.claim(id, powerCut);
        topic.assertHolds(RECORDS, "after a move and a power cut");
        topic.delete();
    }

    /// The node starts once without its second disk in `data.dirs`. The partition there must wait for it (L10).
    void leaveDiskOut() throws Exception {
        var disk = Hosts.DISKS.get(Hosts.SECOND_DISK);
        fill("fsync");
        until("the topic is on the second disk", () -> {
            topic.moveTo(id);
            return stage.operator().disks().move(new BrokerId(id), topic.partition, disk);
        });
        nodes.claim(id, this::runWithoutSecondDisk);
        topic.assertHolds(RECORDS, "after the disk's return");
        topic.delete();
    }

    private void runWithoutSecondDisk() throws Exception {
        episode.begin("disk " + Hosts.SECOND_DISK + " of node " + id);
        nodes.stop(id);
        stage.hosts.setEnvironment(id, "WEIRLOG_DATA_DIRS=" + Hosts.DISKS.get(Hosts.MAIN_DISK));
        nodes.launch(id);
        nodes.awaitReady(id);
        try {
            assertEquals(RECORDS, topic.offsetOf(StartAt.latest()), "the end offset while the disk is left out");
        } catch (WeirlogException _) {
            // The partition is offline, unless an operation has moved it away.
        }
        nodes.stop(id);
        stage.hosts.setEnvironment(id);
        nodes.launch(id);
    }

    private void fill(String durability) throws Exception {
        topic.create(Map.of("durability", durability, "min.insync.replicas", "1"));
        topic.write(Collections.nCopies(RECORDS, ProducerRecord.of(topic.name, "the only copy")));
    }
}
