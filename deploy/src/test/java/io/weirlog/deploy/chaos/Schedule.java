package io.weirlog.deploy.chaos;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// The endless steps of a seed. Kinds are dealt like cards, so that each one occurs before any repeats. A kind that is
/// left out changes no other step.
final class Schedule {
    /// No seed chooses so many nodes, because they would fill a small machine.
    static final int NODES_IN_THREE_RACKS = 6;

    /// The shortest stays below most timeouts of clients, and the longest exceeds them.
    private static final List<Duration> LENGTHS =
            List.of(Duration.ofSeconds(4), Duration.ofSeconds(10), Duration.ofSeconds(22));

    /// Half of the tolerated faults that come alone last this long, so that a client cannot just wait for their end.
    private static final Duration LONG = Duration.ofSeconds(60);

    /// A fault, an operation, or both at once.
    ///
    /// @param lead how long the operation starts before the fault; negative if it starts during the fault
    /// @param length how long the fault lasts
    /// @param seed decides the targets and other details
    record Step(Optional<Fault> fault, Optional<Operation> operation, Duration lead, Duration length, long seed) {
        /// Returns the step from which the cluster must have just recovered.
        Optional<Step> prelude() {
            return fault.filter(Fault.PAUSE_AFTER_RESTART::equals)
                    .map(_ -> new Step(
                            Optional.of(Fault.KILL_OF_ALL), Optional.empty(), Duration.ZERO, LENGTHS.getFirst(), seed));
        }
    }

    private final SplittableRandom random;
    private final Set<Kind> allowed;
    private final Deque<Fault> faults = new ArrayDeque<>();
    private final Deque<Operation> operations = new ArrayDeque<>();
    private final int nodes;
    private final Step upgrade;
    private boolean upgradesNext;

    /// @param allowed has a kind besides the upgrade
    /// @param nodes replaces the seed's number of nodes
    Schedule(long seed, Set<Kind> allowed, OptionalInt nodes) {
        this.random = new SplittableRandom(seed);
        this.allowed = allowed;
        this.nodes = nodes.orElse(random.nextInt(3, 5));
        var mild = Stream.of(Fault.values()).filter(Fault::suitsRelease).toList();
        this.upgrade = step(mild.get(random.nextInt(mild.size())), Optional.of(Operation.UPGRADE));
        this.upgradesNext = random.nextInt(3) == 0 && allowed.contains(Operation.UPGRADE);
    }

    /// Returns the number of permanent nodes. An operation adds one more for a while.
    int nodes() {
        return nodes;
    }

    boolean upgradesNext() {
        return upgradesNext;
    }

    Step next() {
        if (upgradesNext) {
            upgradesNext = false;
            return upgrade;
        }
        while (true) {
            var fault = deal(faults, List.of(Fault.values()));
            var operation = random.nextBoolean()
                    ? Optional.of(deal(operations, List.of(Operation.values())))
                    : Optional.<Operation>empty();
            var step = step(fault, operation.filter(kind -> kind != Operation.UPGRADE));
            if (step.fault().isPresent() || step.operation().isPresent()) {
                return step;
            }
        }
    }

    private Step step(Fault fault, Optional<Operation> operation) {
        boolean isLong = random.nextBoolean() && fault.isTolerated() && operation.isEmpty();
        return new Step(
                Optional.of(fault).filter(allowed::contains),
                operation.filter(allowed::contains),
                Duration.ofMillis(random.nextInt(-4000, 8000)),
                isLong ? LONG : LENGTHS.get(random.nextInt(LENGTHS.size())),
                random.nextLong());
    }

    private <T> T deal(Deque<T> deck, List<T> kinds) {
        if (deck.isEmpty()) {
            var shuffled = new ArrayList<>(kinds);
            Collections.shuffle(shuffled, random);
            deck.addAll(shuffled);
        }
        return deck.remove();
    }
}
