package io.weirlog.deploy.chaos;

import io.weirlog.client.WeirlogException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Injects one fault, lets it last, and takes its cause away. The cluster must then heal by itself.
final class Faults {
    private static final List<Duration> CLOCK_STEPS =
            List.of(Duration.ofHours(1), Duration.ofHours(-1), Duration.ofDays(10), Duration.ofDays(-10));

    private final Stage stage;
    private final Nodes nodes;
    private final Hosts hosts;
    private final Episode episode;
    private final SplittableRandom random;

    Faults(Stage stage, Episode episode, SplittableRandom random) {
        this.stage = stage;
        this.nodes = stage.nodes;
        this.hosts = stage.hosts;
        this.episode = episode;
        this.random = random;
    }

    void inject(Fault fault) throws Exception {
        int id = chooseNode();
        var disks = new DiskFaults(stage, episode, random, id);
        var network = new NetworkFaults(stage, episode, random);
        switch (fault) {
            case KILL -> nodes.claim(id, () -> kill(List.of(id)));
            case KILL_OF_ALL -> nodes.claimAll(() -> kill(nodes.members()));
            case PAUSE, PAUSE_AFTER_RESTART -> nodes.claim(id, () -> pause(id));
            case SLOW_NODE -> nodes.claim(id, () -> pauseRepeatedly(id, 900, 100));
            case REPEATED_PAUSE -> nodes.claim(id, () -> pauseRepeatedly(id, 4000, 3000));
            case ISOLATION -> isolate(List.of(id));
            case CUT_LINK -> {
                var others = othersThan(id);
                int directions = random.nextInt(3);
                cutLinks(id, List.of(others.get(random.nextInt(others.size()))), directions != 0, directions != 1);
            }
            case PARTITION -> cutLinks(id, othersThan(id), true, true);
            case ONE_WAY_PARTITION -> {
                boolean outgoing = random.nextBoolean();
                cutLinks(id, othersThan(id), outgoing, !outgoing);
            }
            case FLAPPING_NETWORK -> flap(id);
            case LARGE_PACKETS_LOST -> network.loseLargePackets();
            case LOSSY_LINK -> network.loseSomePackets(id);
            case SILENT_CONNECTIONS -> network.silenceConnections();
            case RACK_CABLE -> {
                var others = othersThan(id).stream()
                        .filter(other -> !nodes.rackOf(id).contains(other))
                        .toList();
                network.cutCable(nodes.rackOf(id), nodes.rackOf(others.get(random.nextInt(others.size()))));
            }
            case RACK_UNPLUGGED -> isolate(nodes.rackOf(id));
            case POWER_CUT -> nodes.claim(id, () -> cutPower(List.of(id)));
            case POWER_CUT_OF_ALL -> nodes.claimAll(() -> cutPower(nodes.members()));
            case POWER_CUT_AFTER_MOVE ->
                new SoleReplicaFaults(stage, episode, random, id).afterMove(() -> cutPower(List.of(id)));
            case FULL_DISK -> nodes.claim(id, disks::fill);
            case HUNG_DISK -> nodes.claim(id, disks::freeze);
            case FLIPPED_BIT -> disks.flipBit();
            case LOST_LOG -> nodes.claim(id, disks::loseLog);
            case LOST_DISK -> nodes.claim(id, disks::loseDisk);
            case OLDER_COPY -> nodes.claim(id, disks::putOlderCopyBack);
            case DISK_LEFT_OUT -> new SoleReplicaFaults(stage, episode, random, id).leaveDiskOut();
            case CLOCK_STEP -> stepClock(id);
            case KILLED_STORE -> failStore(stage.store()::kill, stage.store()::restart);
            case HUNG_STORE -> failStore(stage.store()::pause, stage.store()::resume);
        }
    }

    /// A third of the faults aim at the active controller.
    private int chooseNode() {
        int drawn = nodes.permanent().get(random.nextInt(nodes.permanent().size()));
        if (random.nextInt(3) > 0) {
            return drawn;
        }
        try {
            return stage.operator()
                    .admin()
                    .describeCluster()
                    .activeController()
                    .map(active -> active.value())
                    .orElse(drawn);
        } catch (WeirlogException _) {
            return drawn;
        }
    }

    private void kill(List<Integer> ids) throws Exception {
        episode.begin("nodes " + ids);
        for (var id : ids) {
            nodes.kill(id);
        }
        episode.lastVisibly();
        for (var id : ids) {
            nodes.launch(id);
        }
    }

    private void pause(int id) throws Exception {
        episode.begin("node " + id);
        nodes.pause(id);
        episode.lastVisibly();
        nodes.resume(id);
    }

    private void pauseRepeatedly(int id, long standsMillis, long runsMillis) throws Exception {
        episode.begin("node " + id);
        for (long left = episode.length().toMillis(); left > 0; left -= standsMillis + runsMillis) {
            nodes.pause(id);
            Thread.sleep(standsMillis);
            nodes.resume(id);
            Thread.sleep(runsMillis);
        }
    }

    private void isolate(List<Integer> ids) throws Exception {
        episode.begin("nodes " + ids);
        ids.forEach(hosts.network()::unplug);
        episode.lastVisibly();
        ids.forEach(hosts.network()::plug);
    }

    private List<Integer> othersThan(int id) {
        return nodes.permanent().stream().filter(other -> other != id).toList();
    }

    /// The packets between the node and these others get lost, in one direction or in both. Clients still reach it.
    private void cutLinks(int id, List<Integer> cut, boolean outgoing, boolean incoming) throws Exception {
        episode.begin("node " + id + (outgoing && incoming ? " and " : outgoing ? " to " : " from ") + cut);
        Consumer<BiConsumer<Integer, Integer>> links = change -> cut.forEach(other -> {
            if (outgoing) {
                change.accept(id, other);
            }
            if (incoming) {
                change.accept(other, id);
            }
        });
        links.accept(hosts.network()::cut);
        episode.lastVisibly();
        links.accept(hosts.network()::heal);
    }

    private void flap(int id) throws Exception {
        episode.begin("node " + id);
        for (var left = episode.length().toMillis(); left > 0; ) {
            long downMillis = random.nextLong(200, 4000);
            long upMillis = random.nextLong(200, 2000);
            hosts.network().unplug(id);
            Thread.sleep(downMillis);
            hosts.network().plug(id);
            Thread.sleep(upMillis);
            left -= downMillis + upMillis;
        }
    }

    /// The cables go first, because a machine without power closes no connection.
    private void cutPower(List<Integer> ids) throws Exception {
        episode.begin("nodes " + ids);
        ids.forEach(hosts.network()::unplug);
        for (var id : ids) {
            nodes.cutPower(id);
        }
        episode.lastVisibly();
        for (var id : ids) {
            hosts.network().plug(id);
            nodes.boot(id);
        }
    }

    private void stepClock(int id) throws Exception {
        var step = CLOCK_STEPS.get(random.nextInt(CLOCK_STEPS.size()));
        if (step.isPositive()) {
            stepClock(id, step);
            return;
        }
        // A node refuses to start while its certificate is not valid yet.
        nodes.claim(id, () -> {
            nodes.awaitReady(id);
            stepClock(id, step);
        });
    }

    private void stepClock(int id, Duration step) throws Exception {
        episode.begin("node " + id + " by " + step.toHours() + " h");
        hosts.stepClock(id, step);
        episode.last();
        hosts.stepClock(id, Duration.ZERO);
        // The node reads its clock's file again within two seconds.
        Thread.sleep(Duration.ofSeconds(2));
    }

    private void failStore(Nodes.Action failure, Nodes.Action repair) throws Exception {
        episode.begin("the store");
        failure.run();
        episode.last();
        repair.run();
    }
}
