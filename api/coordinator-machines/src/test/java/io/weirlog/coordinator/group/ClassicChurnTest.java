package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.ClassicBench.REBALANCE_MILLIS;
import static io.weirlog.coordinator.group.ClassicBench.SESSION_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.group.ClassicReply.State;
import io.weirlog.coordinator.group.ClassicRequest.IdSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Members that come, go, stand still and start anew at random, on one coordinator that always answers: so it can be
/// said
/// how long a rebalance may take. `GroupSimTest` adds faults between them.
///
/// The long run is `-Dweirlog.churn.seeds=10000`.
class ClassicChurnTest {
    private static final int SEEDS = Integer.getInteger("weirlog.churn.seeds", 100);
    private static final int STEP_MILLIS = 500;
    private static final int CHURN_STEPS = 400;
    /// Within which everything has settled: the last who went was silent, and the others waited for one another.
    private static final int SETTLED_STEPS = 2 * (REBALANCE_MILLIS + 2 * SESSION_MILLIS) / STEP_MILLIS;

    /// A rebalance waits for the slowest member, or for static members that are away to be back or given up.
    private static final long JOINING_MILLIS_MAX = REBALANCE_MILLIS + 2 * SESSION_MILLIS;

    private Random random = new Random(0);
    private ClassicBench bench = new ClassicBench(GroupConfig.DEFAULT);
    private final List<Client> clients = new ArrayList<>();
    private int names;
    private int joiningSteps;

    /// A client. What it asks next follows from its last answer.
    private final class Client {
        private final Optional<String> instance;
        private String id = "";
        private int generation;
        private Optional<ClassicBench.Call> call = Optional.empty();
        private boolean isMember;
        private int idleSteps;

        Client(Optional<String> instance) {
            this.instance = instance;
        }

        void step() {
            if (idleSteps > 0) {
                idleSteps--;
            } else if (call.isEmpty()) {
                beat();
            } else if (!call.get().waits()) {
                take(call.get().reply());
            }
        }

        private void join() {
            var metadata = instance.map(name -> ClassicBench.named(name, "orders"))
                    .orElseGet(() -> ClassicBench.reads("orders"));
            var isNew = id.isEmpty();
            var named = isNew ? "m" + ++names : id;
            isMember = false;
            call = Optional.of(bench.join(named, isNew ? IdSource.DRAWN_TO_CONFIRM : IdSource.CLIENT, metadata));
        }

        private void beat() {
            if (!isMember) {
                join();
            } else if (bench.beat(id, generation).reply() instanceof GroupReply.Refused refused) {
                refused(refused);
            }
        }

        private void take(GroupReply reply) {
            call = Optional.empty();
            switch (reply) {
                case GroupReply.Classic(ClassicReply.ConfirmId(var own)) -> {
                    id = own.value();
                    join();
                }
                case GroupReply.Classic(ClassicReply.Joined joined) -> {
                    id = joined.member().value();
                    generation = joined.generation();
                    var all = joined.members().stream()
                            .map(member -> member.member().value())
                            .collect(Collectors.toMap(member -> member, member -> member));
                    call = Optional.of(bench.sync(id, generation, joined.isAssigned() ? Map.of() : all));
                }
                case GroupReply.Classic(ClassicReply.Synced _) -> isMember = true;
                case GroupReply.Refused refused -> refused(refused);
                default -> throw new AssertionError("answered with " + reply);
            }
        }

        private void refused(GroupReply.Refused refused) {
            if (refused.reason() == GroupError.UNKNOWN_MEMBER) {
                id = "";
            }
            isMember = false;
            idleSteps = random.nextInt(8);
        }

        void leave() {
            if (!id.isEmpty()) {
                bench.leave(id);
            }
        }
    }

    private void disturb() {
        var some =
                clients.isEmpty() ? Optional.<Client>empty() : Optional.of(clients.get(random.nextInt(clients.size())));
        switch (random.nextInt(6)) {
            case 0, 1 -> {
                var name = random.nextBoolean() ? Optional.of("host-" + random.nextInt(4)) : Optional.<String>empty();
                if (clients.size() < 5
                        && (name.isEmpty() || clients.stream().noneMatch(one -> one.instance.equals(name)))) {
                    clients.add(new Client(name));
                }
            }
            case 2 -> some.ifPresent(clients::remove);
            case 3 ->
                some.ifPresent(one -> {
                    one.leave();
                    clients.remove(one);
                });
            case 4 -> some.ifPresent(one -> one.idleSteps = random.nextInt(80));
            default -> some.ifPresent(one -> clients.set(clients.indexOf(one), new Client(one.instance)));
        }
    }

    /// One step of everybody. Returns the generation.
    private int step(String seed, int formerGeneration) {
        bench.machine.pass(STEP_MILLIS);
        List.copyOf(clients).forEach(Client::step);
        var generation = bench.summary().map(GroupReply.GroupSummary::epoch).orElse(0);
        var goesOn = generation == formerGeneration && bench.state() == State.PREPARING_REBALANCE;
        joiningSteps = goesOn ? joiningSteps + 1 : 0;
        assertTrue((long) joiningSteps * STEP_MILLIS <= JOINING_MILLIS_MAX, seed + ": members join without end");
        return generation;
    }

    @Test
    @Tag("slow")
    void rebalancesEndAndGroupsComeToRest() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            run(seed);
        }
    }

    private void run(int seed) {
        var text = "seed " + seed;
        random = new Random(seed);
        bench = new ClassicBench(GroupConfig.DEFAULT);
        clients.clear();
        int generation = 0;
        for (int i = 0; i < CHURN_STEPS; i++) {
            if (random.nextInt(20) == 0) {
                disturb();
            }
            generation = step(text, generation);
        }
        clients.add(new Client(Optional.empty()));
        for (int i = 0; i < SETTLED_STEPS; i++) {
            generation = step(text, generation);
        }
        assertEquals(State.STABLE, bench.state(), text);
        assertTrue(clients.stream().allMatch(one -> one.isMember), text);
        assertEquals(clients.size(), bench.summary().orElseThrow().members(), text);
        var records = bench.machine.log.size();
        for (int i = 0; i < SETTLED_STEPS; i++) {
            step(text, generation);
        }
        assertEquals(records, bench.machine.log.size(), text + ": a group without events is not quiet");
    }
}
