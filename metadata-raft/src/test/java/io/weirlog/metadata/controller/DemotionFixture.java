package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.RegistrationBuilder;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.FeatureRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// Runs [LateReplicas] and the metadata machine in virtual time, with the default timers and the latest probes.
abstract class DemotionFixture {
    private static final long TICK_MILLIS = 50;
    static final long BEAT_MILLIS = 500;
    /// The first probe after a cut is sent this late.
    private static final long PROBE_MILLIS = 500;

    static final long DEMOTED_MILLIS_MAX = 3_600;
    static final long HOLD_MILLIS = 9_000;

    LateReplicas late = new LateReplicas(3_000);
    private MetadataState state = MetadataState.EMPTY;
    long nowMillis;
    int controller;
    int proposals;
    /// The verdict that the brokers have heard.
    private List<Demotion> told = List.of();

    final Map<List<Integer>, Long> waitingSince = new HashMap<>();
    final Map<List<Integer>, Long> usual = new HashMap<>();
    final Map<Integer, List<DiskDelay>> disks = new HashMap<>();
    final Set<Integer> silent = new HashSet<>();
    final Set<Integer> withoutReports = new HashSet<>();
    /// The first broker of each verdict, or 0 when the demotions ended.
    final List<Integer> history = new ArrayList<>();

    void apply(MetadataCommand command) {
        state = MetadataMachine.apply(state, state.index() + 1, command).state();
    }

    MetadataImage image() {
        return MetadataImage.of(state);
    }

    void cluster(int brokers) {
        cluster("-".repeat(brokers));
    }

    /// Registers a broker for each letter, which names its rack. A dash stands for none.
    void cluster(String racks) {
        for (int id = 1; id <= racks.length(); id++) {
            apply(RegistrationBuilder.registration(id, new UUID(2, id))
                    .rack(Optional.of(racks.substring(id - 1, id)).filter(rack -> !rack.equals("-")))
                    .build());
        }
        apply(new MetadataCommand.FinalizeFeatureLevel(Commands.request(), FeatureRange.FLOOR));
        run(2_000);
    }

    TopicPartition partition(int minInSync, int... replicas) {
        return topic(1, minInSync, replicas);
    }

    TopicPartition topic(int partitions, int minInSync, int... replicas) {
        var id = new TopicId(new UUID(3, state.index()));
        var brokers = Arrays.stream(replicas).mapToObj(BrokerId::new).toList();
        apply(new MetadataCommand.CreateTopic(
                Commands.request(),
                new NewTopic(
                        "t" + state.index(),
                        id,
                        partitions,
                        replicas.length,
                        Collections.nCopies(partitions, brokers),
                        Map.of("min.insync.replicas", Integer.toString(minInSync)))));
        return new TopicPartition(id, partitions - 1);
    }

    BrokerEpoch epoch(int broker) {
        return image().broker(new BrokerId(broker)).orElseThrow().epoch();
    }

    void cutCalls(int from, int to) {
        waitingSince.put(List.of(from, to), nowMillis + PROBE_MILLIS);
    }

    void cut(int one, int other) {
        cutCalls(one, other);
        cutCalls(other, one);
    }

    void run(long millis) {
        for (long end = nowMillis + millis; nowMillis < end; ) {
            nowMillis += TICK_MILLIS;
            for (var broker : image().brokers()) {
                int id = broker.id().value();
                if (!silent.contains(id) && (nowMillis + id * 150L) % BEAT_MILLIS == 0) {
                    beat(id);
                }
            }
            late.tick(image(), nowMillis).ifPresent(relief -> {
                proposals++;
                relief.commands(Commands::request).forEach(this::apply);
                late.reliefEnded();
            });
            if (demoted() != (history.isEmpty() ? 0 : history.getLast())) {
                history.add(demoted());
            }
        }
    }

    void beat(int from) {
        var delays = new ArrayList<LinkDelay>();
        for (var broker : image().brokers()) {
            var link = List.of(from, broker.id().value());
            long waitMillis = Math.max(0, nowMillis - waitingSince.getOrDefault(link, nowMillis));
            if (waitMillis > 0 || usual.containsKey(link)) {
                delays.add(new LinkDelay(broker.id(), broker.epoch(), waitMillis, usual.getOrDefault(link, 0L)));
            }
        }
        var id = new BrokerId(from);
        if (!withoutReports.contains(from)) {
            late.heardLinks(image(), nowMillis, id, epoch(from), from == controller, new LinkReport(delays, told));
        }
        assertEquals(List.of(), late.heard(image(), nowMillis, id, epoch(from), disks.getOrDefault(from, List.of())));
        told = late.demotions();
    }

    int demoted() {
        return verdict().stream().findFirst().orElse(0);
    }

    List<Integer> verdict() {
        return late.demotions().stream().map(one -> one.broker().value()).toList();
    }

    String roles(TopicPartition id) {
        var partition = image().partition(id).orElseThrow();
        return partition.leader().orElseThrow() + " leads " + partition.inSyncReplicas();
    }

    Set<TopicPartition> barred(int broker) {
        return late.barred(new BrokerId(broker), nowMillis).getOrDefault(new BrokerId(broker), Set.of());
    }
}
