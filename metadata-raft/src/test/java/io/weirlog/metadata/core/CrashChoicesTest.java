package io.weirlog.metadata.core;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.NewTopic;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Some or all of a partition's brokers die together; each comes back with all it had, with less, or not at all, in
/// any order. A replica leads whenever one is there that holds all that was acknowledged, and never one that may
/// lack something (R2, R10, R11).
@Tag("slow")
class CrashChoicesTest {
    private static final int BROKERS = 3;

    private enum Fate {
        /// It did not die.
        LIVES,
        /// The process was killed, the machine went on.
        KILLED,
        /// The machine went down: what was not synced is gone.
        POWERLESS,
        /// One of its disks is gone, which may be the partition's.
        LACKS_DISK,
        EMPTY,
        AWAY
    }

    /// @param inSync how many replicas are in sync when the brokers die: the first ones
    private record Choice(boolean cached, int minInSync, int inSync, List<Fate> fates) {}

    @Test
    void whoeverHoldsEverythingLeads() {
        var wrong = new ArrayList<String>();
        var outcomes = new EnumMap<Fate, Integer>(Fate.class);
        int played = 0;
        for (var choice : choices()) {
            var back = IntStream.rangeClosed(1, BROKERS)
                    .filter(id -> choice.fates().get(id - 1) != Fate.LIVES
                            && choice.fates().get(id - 1) != Fate.AWAY)
                    .boxed()
                    .toList();
            for (var order : orders(back)) {
                var history = new History(choice);
                history.die();
                order.forEach(history::comeBack);
                history.leader().ifPresent(id -> outcomes.merge(choice.fates().get(id - 1), 1, Integer::sum));
                history.problem.ifPresent(problem -> wrong.add(choice + ", back in order " + order + ": " + problem));
                played++;
            }
        }
        assertEquals(
                List.of(), wrong.stream().limit(5).toList(), () -> wrong.size() + " cases are wrong, some of them are");
        assertTrue(played > 5_000, "only " + played);
        assertEquals(Set.of(Fate.LIVES, Fate.KILLED, Fate.POWERLESS), outcomes.keySet());
    }

    private static List<Choice> choices() {
        var choices = new ArrayList<Choice>();
        for (boolean cached : new boolean[] {false, true}) {
            for (int minInSync = 1; minInSync <= 2; minInSync++) {
                for (int inSync = 1; inSync <= BROKERS; inSync++) {
                    for (var one : Fate.values()) {
                        for (var two : Fate.values()) {
                            for (var three : Fate.values()) {
                                choices.add(new Choice(cached, minInSync, inSync, List.of(one, two, three)));
                            }
                        }
                    }
                }
            }
        }
        return choices;
    }

    private static List<List<Integer>> orders(List<Integer> items) {
        if (items.isEmpty()) {
            return List.of(List.of());
        }
        var orders = new ArrayList<List<Integer>>();
        for (var first : items) {
            var rest = items.stream().filter(item -> !item.equals(first)).toList();
            for (var order : orders(rest)) {
                var whole = new ArrayList<Integer>();
                whole.add(first);
                whole.addAll(order);
                orders.add(whole);
            }
        }
        return orders;
    }

    /// One choice, with a model of who holds everything: at worst, a leader acknowledges at once what only its
    /// in-sync replicas get, and whatever may be lost is lost.
    private static final class History {
        private final Choice choice;
        private final Cluster cluster = new Cluster();
        private final Set<Integer> holders = new TreeSet<>(Set.of(1, 2, 3));
        private final Set<Integer> live = new HashSet<>(Set.of(1, 2, 3));
        private Optional<String> problem = Optional.empty();

        History(Choice choice) {
            this.choice = choice;
            cluster.raiseLevel(2);
            for (int id = 1; id <= BROKERS; id++) {
                register(id, Fate.KILLED);
                cluster.unfence(id);
            }
            var configs = Map.of(
                    "durability",
                    choice.cached() ? "page-cache" : "fsync",
                    "min.insync.replicas",
                    Integer.toString(choice.minInSync()));
            cluster.accepted(new MetadataCommand.CreateTopic(
                    Commands.request(),
                    new NewTopic(
                            "t",
                            Commands.create("t", 1, 1).topic().topicId(),
                            1,
                            BROKERS,
                            List.of(List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3))),
                            configs)));
            cluster.alterIsr(1, IntStream.rangeClosed(1, choice.inSync()).toArray());
            acknowledge();
        }

        void die() {
            var lives = new ArrayList<MetadataCommand.BrokerLife>();
            for (int id = 1; id <= BROKERS; id++) {
                if (choice.fates().get(id - 1) != Fate.LIVES) {
                    lives.add(new MetadataCommand.BrokerLife(new BrokerId(id), cluster.epoch(id)));
                    live.remove(id);
                }
            }
            cluster.accepted(new MetadataCommand.FenceBrokers(Commands.request(), lives));
            check("after the crash");
        }

        void comeBack(int id) {
            var fate = choice.fates().get(id - 1);
            boolean lossy = switch (fate) {
                case LIVES, KILLED -> false;
                case POWERLESS -> choice.cached();
                case LACKS_DISK, EMPTY, AWAY -> true;
            };
            if (lossy) {
                holders.remove(id);
            }
            register(id, fate);
            check("with " + id + " registered");
            cluster.unfence(id);
            live.add(id);
            check("with " + id + " back");
        }

        private void register(int id, Fate fate) {
            var one = new UUID(1, id);
            var other = new UUID(2, id);
            var directories = switch (fate) {
                case LIVES, KILLED, POWERLESS, AWAY -> List.of(one, other);
                case LACKS_DISK -> List.of(other);
                case EMPTY -> List.of(new UUID(3, id));
            };
            cluster.accepted(registration(id, new UUID(7, cluster.state().index()))
                    .fenced(true)
                    .directories(directories)
                    .bootId(Optional.of(new UUID(9, fate == Fate.POWERLESS ? 2 : 1)))
                    .build());
        }

        Optional<Integer> leader() {
            return cluster.partition().leader().map(BrokerId::value);
        }

        private void check(String when) {
            boolean possible = live.stream().anyMatch(holders::contains);
            var leader = leader();
            if (problem.isEmpty()
                    && (leader.isPresent() != possible
                            || !leader.map(holders::contains).orElse(true))) {
                problem = Optional.of("%s: leader %s, while %s are there and %s hold everything"
                        .formatted(when, leader.map(String::valueOf).orElse("-"), live, holders));
            }
            acknowledge();
        }

        private void acknowledge() {
            var inSync = cluster.partition().inSyncReplicas().stream()
                    .map(BrokerId::value)
                    .toList();
            if (leader().isPresent() && inSync.size() >= choice.minInSync()) {
                holders.retainAll(inSync);
            }
        }
    }
}
