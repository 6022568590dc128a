package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.until;

import io.weirlog.deploy.cluster.StoredLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.SplittableRandom;

/// The faults of one node's disks. Each harms one replica of a partition at most, so a good copy remains.
final class DiskFaults {
    /// A copy passes as current until the controllers have recorded a later generation, every five seconds.
    private static final Duration COPY_AGE = Duration.ofSeconds(12);

    private static final long CONTROLLER_BYTES = 64 << 20;

    private final Stage stage;
    private final Hosts hosts;
    private final Nodes nodes;
    private final Episode episode;
    private final SplittableRandom random;
    private final int id;

    DiskFaults(Stage stage, Episode episode, SplittableRandom random, int id) {
        this.stage = stage;
        this.hosts = stage.hosts;
        this.nodes = stage.nodes;
        this.episode = episode;
        this.random = random;
        this.id = id;
    }

    /// Fills the second disk to its last byte, or the main one into its reserve: a controller stops without any space.
    void fill() throws Exception {
        int disk = random.nextInt(2);
        episode.begin("disk " + disk + " of node " + id);
        // Root would also take the blocks that the file system keeps for it, and then all that the node frees.
        var allocate = "setpriv --reuid weirlog fallocate " + Hosts.DISKS.get(disk) + "/of-somebody-else -l ";
        if (disk == Hosts.MAIN_DISK) {
            long bytes = hosts.reach(id, disk).toFile().getUsableSpace() - CONTROLLER_BYTES;
            hosts.sudo(id, allocate + bytes);
        } else {
            hosts.sudo(id, "! " + allocate + "1T");
        }
        episode.lastVisibly();
        Files.delete(hosts.reach(id, disk).resolve("of-somebody-else"));
    }

    void freeze() throws Exception {
        int disk = random.nextInt(2);
        episode.begin("disk " + disk + " of node " + id);
        hosts.mounted(id, disk).freeze();
        episode.lastVisibly();
        hosts.mounted(id, disk).thaw();
    }

    /// Flips a bit under the running node, and waits until its file is repaired or gone. Kafka's clients cannot notice
    /// a wrong offset, so the bit is in the checksum.
    void flipBit() throws Exception {
        var batches = new ArrayList<StoredLog.Batch>();
        until("node " + id + " has a batch", () -> {
            var logs = hosts.logs(id);
            var log = new StoredLog(logs.get(random.nextInt(logs.size())));
            for (var age : StoredLog.Age.values()) {
                batches.addAll(log.batches(age).values());
            }
            return !batches.isEmpty();
        });
        var batch = batches.get(random.nextInt(batches.size()));
        var segment = batch.segment();
        episode.begin("offset %d of %s on node %d"
                .formatted(batch.baseOffset(), segment.getName(segment.getNameCount() - 2), id));
        byte[] damaged;
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            batch.flip(StoredLog.Field.CRC, random.nextInt(Integer.SIZE));
            file.force(false);
            damaged = read(batch);
        } catch (NoSuchFileException deletedMeanwhile) {
            return;
        }
        until("the batch is repaired", () -> damaged.length == 0 || !Arrays.equals(damaged, read(batch)));
    }

    /// Returns the bytes that are in the batch's place now.
    private static byte[] read(StoredLog.Batch batch) throws IOException {
        try (var file = Files.newInputStream(batch.segment())) {
            file.skip(batch.position());
            return file.readNBytes(batch.bytes().remaining());
        } catch (NoSuchFileException _) {
            return new byte[0];
        }
    }

    void loseLog() throws Exception {
        episode.begin("node " + id);
        nodes.kill(id);
        var logs = hosts.logs(id);
        var log = logs.get(random.nextInt(logs.size()));
        episode.name(log.getFileName() + " on node " + id);
        Hosts.run("rm", "-r", log);
        nodes.launch(id);
    }

    /// The operator gives the directory up, so that no replica waits for it.
    void loseDisk() throws Exception {
        episode.begin("disk " + Hosts.SECOND_DISK + " of node " + id);
        nodes.kill(id);
        hosts.erase(id, Hosts.SECOND_DISK);
        hosts.sudo(id, "weirlog disk give-up " + String.join(" ", Hosts.DISKS));
        nodes.launch(id);
    }

    /// The second disk returns to a snapshot. The main one has a controller's votes, which must never go back.
    void putOlderCopyBack() throws Exception {
        var copy = stage.scratch("older-copy");
        episode.begin("disk " + Hosts.SECOND_DISK + " of node " + id);
        nodes.pause(id);
        Hosts.run("cp", "-a", hosts.reach(id, Hosts.SECOND_DISK), copy);
        nodes.resume(id);
        Thread.sleep(COPY_AGE);
        nodes.kill(id);
        hosts.erase(id, Hosts.SECOND_DISK);
        Hosts.run("cp", "-a", copy.resolve("."), hosts.reach(id, Hosts.SECOND_DISK));
        Hosts.run("sync", "-f", hosts.reach(id, Hosts.SECOND_DISK));
        Hosts.run("rm", "-r", copy);
        nodes.launch(id);
    }
}
