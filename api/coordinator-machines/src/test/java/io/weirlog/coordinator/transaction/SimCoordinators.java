package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The coordinators of one partition of `__transactions`, one after the other, as their runtime runs them: an answer is
/// given once what it rests on is committed, and a new coordinator knows all that was committed, and perhaps more.
final class SimCoordinators {
    private static final TransactionConfig CONFIG = new TransactionConfig(128 << 10, 3, 60_000, 60_000, 86_400_000L);

    private final TransactionSim sim;
    private final List<List<TransactionRecord>> log = new ArrayList<>();
    private int committed;
    private Life life;
    private long producerIds;

    SimCoordinators(TransactionSim sim) {
        this.sim = sim;
        this.life = new Life();
    }

    /// @param answer nothing if nobody knows what became of the request
    void ask(TransactionRequest request, Consumer<Optional<TransactionReply>> answer) {
        life.ask(request, answer);
    }

    /// Another broker takes over. Of what was not committed it has a part.
    void failOver() {
        life.end();
        while (log.size() > committed && sim.random().nextBoolean()) {
            log.removeLast();
        }
        committed = log.size();
        life = new Life();
    }

    private final class Life {
        private final TransactionMachine machine = new TransactionMachine(CONFIG, CONFIG::partitionBytesMax);
        private final Map<RequestNumber, Consumer<Optional<TransactionReply>>> calls = new HashMap<>();
        private long numbers;
        private long ticks;
        private boolean over;

        Life() {
            var all = log.stream().flatMap(List::stream).toList();
            replica(all).forEach(machine::replay);
            var whole = new TransactionMachine(CONFIG, CONFIG::partitionBytesMax);
            all.forEach(whole::replay);
            if (!whole.records().equals(machine.records())) {
                throw new SimViolation("a compacted log replays to another state");
            }
            step(new TransactionEvent.Loaded(now()));
            step(new TransactionEvent.TopicsChanged(now(), new SimLog.Partitions()));
            takeEndings();
        }

        /// Compaction has stood anywhere when this replica copied the log, and has not reached its end.
        private List<TransactionRecord> replica(List<TransactionRecord> all) {
            var cleaned = all.subList(
                    0, sim.random().nextBoolean() ? all.size() : sim.random().nextInt(all.size() + 1));
            List<TransactionRecord> replica = new ArrayList<>();
            if (cleaned.isEmpty() || sim.random().nextInt(3) == 0) {
                replica.addAll(SimLog.compacted(cleaned));
            } else {
                sim.count("replicas with an uncompacted beginning");
                replica.addAll(SimLog.mixed(cleaned, sim.random().nextInt(cleaned.size())));
            }
            replica.addAll(all.subList(cleaned.size(), all.size()));
            return replica;
        }

        private Moment now() {
            return new Moment(sim.nowMillis(), 1_700_000_000_000L + sim.nowMillis());
        }

        void end() {
            over = true;
            calls.values().forEach(call -> call.accept(Optional.empty()));
            calls.clear();
        }

        void ask(TransactionRequest request, Consumer<Optional<TransactionReply>> answer) {
            var number = new RequestNumber(numbers++);
            calls.put(number, answer);
            step(new TransactionEvent.Requested(now(), number, request));
        }

        private void step(TransactionEvent event) {
            if (over) {
                return;
            }
            if (machine.needsProducerId() && sim.random().nextInt(20) > 0) {
                machine.giveProducerId(producerIds++);
            }
            var decided = machine.step(event);
            log.addAll(decided.parts());
            var end = log.size();
            sim.later(5, () -> commit(end, decided.replies()));
            var free = decided.replies().stream()
                    .filter(reply -> !reply.restsOnRecords())
                    .toList();
            if (!free.isEmpty()) {
                sim.after(1, () -> commit(0, free));
            }
            if (event instanceof TransactionEvent.Tick || decided.parts().isEmpty()) {
                checkReplay();
            }
            scheduleTick();
        }

        private void checkReplay() {
            if (sim.random().nextInt(500) == 0) {
                var replayed = new TransactionMachine(CONFIG, CONFIG::partitionBytesMax);
                log.stream().flatMap(List::stream).forEach(replayed::replay);
                if (!replayed.records().equals(machine.records())) {
                    throw new SimViolation("the log replays to another state");
                }
            }
        }

        private void commit(int end, List<Decision.Reply<TransactionReply>> replies) {
            if (over) {
                return;
            }
            committed = Math.max(committed, end);
            for (var reply : replies) {
                var call = calls.remove(reply.number());
                if (call != null) {
                    call.accept(Optional.of(reply.reply()));
                }
            }
        }

        private void scheduleTick() {
            var due = machine.nextTickMillis();
            var number = ++ticks;
            if (due.isPresent()) {
                sim.after(Math.max(1, due.getAsLong() - sim.nowMillis()), () -> {
                    if (number == ticks) {
                        step(new TransactionEvent.Tick(now()));
                    }
                });
            }
        }

        // The markers.

        private void takeEndings() {
            ask(new TransactionRequest.TakeEndings(), reply -> {
                if (reply.isPresent() && reply.get() instanceof TransactionReply.Endings(var endings)) {
                    endings.forEach(this::write);
                    takeEndings();
                }
            });
        }

        private void write(TransactionReply.Ending ending) {
            var left = new ArrayList<>(ending.partitions());
            for (var partition : ending.partitions()) {
                write(ending, partition, left);
            }
        }

        /// Late copies come whatever became of this life.
        private void write(TransactionReply.Ending ending, TopicPartition partition, List<TopicPartition> left) {
            sim.later(20, () -> sim.partition(partition).mark(ending.end()));
            if (sim.isLost()) {
                sim.after(30, () -> {
                    if (!over) {
                        write(ending, partition, left);
                    }
                });
                return;
            }
            sim.later(25, () -> {
                sim.partition(partition).mark(ending.end());
                left.remove(partition);
                if (left.isEmpty() && !over) {
                    ask(new TransactionRequest.MarkersWritten(ending.id(), ending.end()), _ -> {});
                }
            });
        }
    }
}
