package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.ensure;
import static io.weirlog.deploy.chaos.Patience.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Admin;
import io.weirlog.client.BrokerDescription;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.deploy.chaos.load.Loads;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.DescribeRebalanceRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FlushArchiveRequest;
import io.weirlog.v1.RebalanceState;
import io.weirlog.v1.RestoreRequest;
import io.weirlog.v1.StartRebalanceRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Carries out one procedure of the manual, through whatever fault strikes meanwhile, and checks its result.
final class Operations {
    private static final int RESTORED_RECORDS = 40;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(45);

    private final Stage stage;
    private final Nodes nodes;
    private final WeirlogClient operator;
    private final Admin admin;
    private final Episode episode;
    private final SplittableRandom random;

    Operations(Stage stage, Episode episode, SplittableRandom random) {
        this.stage = stage;
        this.nodes = stage.nodes;
        this.operator = stage.operator();
        this.admin = operator.admin();
        this.episode = episode;
        this.random = random;
    }

    void carryOut(Operation operation) throws Exception {
        var access = new AccessOperations(stage, "guest-" + random.nextInt(1_000_000));
        switch (operation) {
            case UPGRADE -> upgrade();
            case ROLLING_RESTART -> restartEach(false);
            case ADDED_AND_DRAINED_BROKER -> addAndDrain(nodes.spare());
            case REPLACED_VOTER -> replaceVoter(1 + random.nextInt(Stage.CONTROLLERS));
            case EVACUATED_DISK -> evacuate(1 + random.nextInt(nodes.permanent().size()), random.nextInt(2));
            case MORE_PARTITIONS -> addPartition();
            case RESTORED_TOPIC -> deleteAndRestore("restored-" + random.nextInt(1_000_000));
            case UNDONE_MISTAKE -> new TrashOperations(stage, episode, random).makeAndUndoMistake();
            case TENDED_QUEUE -> new QueueOperations(stage, random).tend();
            case NEW_CERTIFICATES -> access.renewCertificates();
            case NEW_PASSWORD -> access.changePassword();
            case WITHDRAWN_RIGHT -> access.withdrawRight();
        }
    }

    private void upgrade() throws Exception {
        restartEach(true);
        ensure("the feature level rises", () -> admin.upgradeCluster(OptionalInt.empty(), false));
    }

    private void restartEach(boolean upgrades) throws Exception {
        for (var id : nodes.permanent()) {
            nodes.claim(id, () -> {
                episode.reach(id);
                nodes.stop(id);
                if (upgrades) {
                    nodes.upgrade(id);
                }
                nodes.launch(id);
            });
            stage.awaitHealth();
        }
    }

    private void addAndDrain(int id) throws Exception {
        episode.name("node " + id);
        var broker = new BrokerId(id);
        nodes.claim(id, () -> nodes.add(id));
        nodes.awaitReady(id);
        rebalanceUntil("the broker has replicas", List.of(), broker, described -> described.replicas() > 0);
        rebalanceUntil("the broker is empty", List.of(broker), broker, described -> described.replicas() == 0);
        nodes.claim(id, () -> {
            nodes.retire(id);
            stage.hosts.erase(id, Hosts.MAIN_DISK);
            stage.hosts.erase(id, Hosts.SECOND_DISK);
        });
        ensure(
                "the broker is unregistered",
                () -> admin.unregisterBroker(broker),
                ErrorReason.ERROR_REASON_UNKNOWN_BROKER);
    }

    /// A fault may fail a rebalance or leave it nothing to move, so it is started again.
    private void rebalanceUntil(String what, List<BrokerId> removed, BrokerId broker, Predicate<BrokerDescription> goal)
            throws Exception {
        until(what, () -> {
            var status = operator.calls()
                    .call(
                            BalanceServiceGrpc.getDescribeRebalanceMethod(),
                            DescribeRebalanceRequest.getDefaultInstance());
            if (status.getRebalance().getState() == RebalanceState.REBALANCE_STATE_RUNNING) {
                return false;
            }
            if (admin.describeCluster().brokers().stream()
                    .anyMatch(it -> it.id().equals(broker) && goal.test(it))) {
                return true;
            }
            var start = StartRebalanceRequest.newBuilder();
            removed.forEach(one -> start.addRemovedBrokerIds(one.value()));
            operator.calls().call(BalanceServiceGrpc.getStartRebalanceMethod(), start.build());
            return false;
        });
    }

    private void replaceVoter(int id) throws Exception {
        episode.name("node " + id);
        var voter = new BrokerId(id);
        nodes.claim(id, () -> {
            nodes.stop(id);
            stage.hosts.sudo(id, "weirlog metadata set-aside " + Hosts.DISKS.get(Hosts.MAIN_DISK));
            nodes.launch(id);
        });
        // A failed call may have removed the voter, and a new call would remove its replacement.
        var attempts = new AtomicInteger();
        ensure("the controller is removed", () -> {
            if (attempts.getAndIncrement() == 0 || isMissed(voter)) {
                operator.controllers().remove(voter);
            }
        });
        until("the controller has joined again", () -> isVoter(voter));
    }

    /// Only the active controller knows which voters it does not hear from.
    private boolean isMissed(BrokerId node) throws IOException {
        for (var controller : operator.controllers().describe().controllers()) {
            if (controller.node().equals(node) && !controller.joining()) {
                var progress = controller.progress().orElseThrow(() -> new IOException("no controller is active"));
                return progress.matchEnd() == 0 || progress.sinceLastContact().toSeconds() >= 5;
            }
        }
        return false;
    }

    private boolean isVoter(BrokerId node) {
        return operator.controllers().describe().controllers().stream()
                .anyMatch(it -> it.node().equals(node) && !it.joining());
    }

    private void evacuate(int id, int disk) throws Exception {
        episode.name("disk " + disk + " of node " + id);
        var broker = new BrokerId(id);
        var path = Hosts.DISKS.get(disk);
        // The list names the folder of the partitions, which lies below the root.
        until("the disk is empty", () -> {
            var state = operator.disks().list().stream()
                    .filter(it ->
                            it.broker().equals(broker) && Path.of(it.path()).startsWith(path))
                    .findAny();
            if (state.filter(it -> it.evacuating() || it.replicas() == 0).isEmpty()) {
                operator.disks().evacuate(broker, path);
            }
            return state.filter(it -> it.replicas() == 0 && it.failure().isEmpty())
                    .isPresent();
        });
        ensure("the disk is in use again", () -> operator.disks().uncordon(broker, path));
    }

    private void addPartition() throws Exception {
        episode.name(Loads.GROWING_TOPIC);
        var wanted = new int[1];
        until("the topic has grown", () -> {
            int partitions =
                    admin.describeTopic(Loads.GROWING_TOPIC).partitions().size();
            wanted[0] = wanted[0] == 0 ? partitions + 1 : wanted[0];
            if (partitions < wanted[0]) {
                admin.createPartitions(Loads.GROWING_TOPIC, wanted[0]);
            }
            return partitions >= wanted[0];
        });
    }

    private void deleteAndRestore(String topic) throws Exception {
        episode.name(topic);
        var own = new OwnTopic(stage, topic);
        own.create(Map.of("remote.storage.enable", "true", "min.insync.replicas", "2"));
        var values = IntStream.range(0, RESTORED_RECORDS)
                .mapToObj(number -> topic + "." + number)
                .toList();
        own.write(values.stream().map(value -> ProducerRecord.of(topic, value)).toList());
        until(
                "the topic is archived",
                () -> operator.calls()
                                .callOnce(
                                        BackupServiceGrpc.getFlushArchiveMethod(),
                                        FlushArchiveRequest.newBuilder()
                                                .setTopic(topic)
                                                .build(),
                                        CALL_TIMEOUT)
                                .getUnflushedCount()
                        == 0);
        // The deletion must upload this record itself, or warn.
        own.write(List.of(ProducerRecord.of(topic, "last")));
        var unwarned = own.delete();
        var restore = RestoreRequest.newBuilder().setTopic(topic).build();
        var restored = new ArrayList<String>();
        until("the topic is restored", () -> {
            var problems = operator.calls()
                    .restore(BackupServiceGrpc.getRestoreMethod(), restore, CALL_TIMEOUT, _ -> {})
                    .problems();
            if (!problems.isEmpty()) {
                throw new IOException(problems.toString());
            }
            return true;
        });
        var options = ConsumerOptions.builder().topic(topic).start(StartAt.earliest());
        try (var consumer = operator.consumer(options.build())) {
            until("the restored records are read", () -> {
                consumer.poll(Duration.ofSeconds(2))
                        .forEach(it -> restored.add(it.valueText().orElse("")));
                return restored.contains(values.getLast());
            });
        }
        restored.remove("last");
        assertEquals(values, restored, "the restored records");
        if (unwarned) {
            own.assertHolds(RESTORED_RECORDS + 1, "after a deletion without a warning and a restore");
        }
        own.switchArchiveOff();
        own.delete();
    }
}
