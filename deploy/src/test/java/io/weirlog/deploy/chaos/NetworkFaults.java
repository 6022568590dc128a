package io.weirlog.deploy.chaos;

import io.weirlog.client.ProducerRecord;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;

/// Faults in which the machines lose some of the packets that arrive. The clients run outside the namespaces, so they
/// lose none.
final class NetworkFaults {
    private static final String SCRIPT =
            Repository.ROOT.resolve("bench/programs/network-fault").toString();

    /// The machines' MTU is 1,500 bytes, so this is a tunnel on their path that nobody has told them of.
    private static final int PATH_MTU = 1400;

    private static final int LARGE_BYTES = 3000;
    private static final int LOSSY_PERCENT = 20;

    private final Stage stage;
    private final Episode episode;
    private final SplittableRandom random;
    private final List<Integer> all;

    NetworkFaults(Stage stage, Episode episode, SplittableRandom random) {
        this.stage = stage;
        this.episode = episode;
        this.random = random;
        this.all = stage.nodes.permanent();
    }

    /// The workloads' records are small, so the victim is a leader that gets a large one.
    void loseLargePackets() throws Exception {
        var name = "large-" + random.nextInt(1_000_000);
        var topic = new OwnTopic(stage, name);
        topic.create(Map.of("min.insync.replicas", "2"));
        var bytes = new byte[LARGE_BYTES];
        random.nextBytes(bytes);
        var record = ProducerRecord.of(name, Base64.getEncoder().encodeToString(bytes));
        int id = topic.awaitLeader();
        try (var thread = Executors.newSingleThreadExecutor()) {
            episode.begin("node " + id);
            drop("large " + PATH_MTU, addresses(List.of(id)), all);
            var written = thread.submit(() -> {
                topic.write(List.of(record));
                return true;
            });
            episode.lastVisibly();
            heal("node " + id);
            written.get();
        }
        topic.delete();
    }

    void loseSomePackets(int id) throws Exception {
        episode.begin("node " + id);
        drop("lose " + LOSSY_PERCENT, addresses(List.of(id)), all);
        var senders = new ArrayList<>(addresses(all));
        senders.add(stage.hosts.network().bridgeAddress());
        drop("lose " + LOSSY_PERCENT, senders, List.of(id));
        episode.last();
        heal("node " + id);
    }

    void silenceConnections() throws Exception {
        episode.begin("all nodes");
        drop("silence", addresses(all), all);
        episode.last();
        heal("all nodes");
    }

    void cutCable(List<Integer> one, List<Integer> other) throws Exception {
        var target = "nodes " + one + " and " + other;
        episode.begin(target);
        drop("lose 100", addresses(one), other);
        drop("lose 100", addresses(other), one);
        episode.lastVisibly();
        heal(target);
    }

    private List<String> addresses(List<Integer> ids) {
        return ids.stream().map(stage.hosts::address).toList();
    }

    /// A machine's own address is left out, because a node calls itself too.
    private void drop(String fault, List<String> from, List<Integer> at) throws InterruptedException {
        for (int id : at) {
            var senders = new ArrayList<>(from);
            senders.remove(stage.hosts.address(id));
            if (!senders.isEmpty()) {
                run(id, fault + " " + String.join(" ", senders));
            }
        }
    }

    private void heal(String target) throws InterruptedException {
        long lost = 0;
        for (int id : all) {
            lost += Long.parseLong(run(id, "heal").getFirst());
        }
        episode.name(target + ", " + lost + " packets lost");
    }

    private List<String> run(int id, String arguments) throws InterruptedException {
        var command = new ArrayList<>(stage.hosts.network().prefix(id));
        command.add(SCRIPT);
        command.addAll(List.of(arguments.split(" ", -1)));
        try (var run = Run.of(new ProcessBuilder(command))) {
            return run.success();
        }
    }
}
