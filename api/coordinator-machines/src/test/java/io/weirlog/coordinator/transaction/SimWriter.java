package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/// A client that has whole requests written, and sends each again until it is answered, and sometimes once more.
/// Brokers
/// carry them out without knowing of each other.
final class SimWriter {
    private final TransactionSim sim;
    private final int number;
    private final Map<Integer, List<SimAttempt>> attempts = new TreeMap<>();
    private final Map<Integer, List<WrittenRecords>> answers = new HashMap<>();
    private int request;

    SimWriter(TransactionSim sim, int number) {
        this.sim = sim;
        this.number = number;
    }

    void next() {
        if (!sim.isCalm()) {
            request++;
            attempts.put(request, new ArrayList<>());
            send(request);
        }
    }

    /// To some broker. The client waits for a while, and then sends it to another one.
    private void send(int which) {
        var answered = new boolean[1];
        carryOut(which, records -> {
            if (sim.isLost()) {
                return;
            }
            var first = answers.putIfAbsent(which, records);
            if (first != null && !first.equals(records)) {
                throw new SimViolation("request " + which + " has two answers: " + first + " and " + records);
            }
            if (!answered[0]) {
                answered[0] = true;
                if (first == null) {
                    sim.later(20, this::next);
                    if (sim.random().nextInt(3) == 0) {
                        sim.later(500, () -> send(which));
                    }
                }
            }
        });
        sim.after(sim.random().nextInt(20, 400), () -> {
            if (!answers.containsKey(which)) {
                sim.count("requests sent again");
                send(which);
            }
        });
    }

    private void carryOut(int which, Consumer<List<WrittenRecords>> answer) {
        var key = new WriteKey(new UUID(number, which), which);
        var partitions = new TreeSet<>(List.of(sim.anyPartition().id, sim.anyPartition().id, sim.anyPartition().id));
        var begin = new TransactionRequest.BeginWrite(
                new TransactionalId("__write-" + key.request()),
                key,
                TransactionSim.TIMEOUT_MILLIS,
                partitions,
                100,
                "ann");
        sim.ask(begin, reply -> {
            if (reply.isEmpty()) {
                return;
            }
            switch (reply.get()) {
                case TransactionReply.WriteDone(var records) -> {
                    sim.count("requests found written");
                    answer.accept(records);
                }
                case TransactionReply.WriteBegun begun -> {
                    var attempt = sim.attempt("request " + number + "/" + which);
                    attempts.computeIfAbsent(which, _ -> new ArrayList<>()).add(attempt);
                    append(begun, key, attempt, List.copyOf(partitions), 0, answer);
                }
                case TransactionReply.Refused _ -> {}
                default -> throw new SimViolation("an answer to a request: " + reply.get());
            }
        });
    }

    private void append(
            TransactionReply.WriteBegun begun,
            WriteKey key,
            SimAttempt attempt,
            List<TopicPartition> partitions,
            int done,
            Consumer<List<WrittenRecords>> answer) {
        if (done == partitions.size()) {
            // What tells one attempt from another.
            var records = partitions.stream()
                    .map(id -> new WrittenRecords(id, attempt.number, 1, 0))
                    .toList();
            commit(begun, key, attempt, records, answer);
            return;
        }
        var id = partitions.get(done);
        sim.partition(id)
                .append(
                        begun.producer(),
                        attempt,
                        gate -> sim.confirm(begun.writer(), begun.producer(), id, true, gate),
                        appended -> {
                            if (appended) {
                                sim.later(3, () -> append(begun, key, attempt, partitions, done + 1, answer));
                            }
                        });
    }

    private void commit(
            TransactionReply.WriteBegun begun,
            WriteKey key,
            SimAttempt attempt,
            List<WrittenRecords> records,
            Consumer<List<WrittenRecords>> answer) {
        var commit = new TransactionRequest.CommitWrite(begun.writer(), begun.producer(), key, records, 20, "ann");
        sim.ask(commit, reply -> {
            if (reply.isEmpty() || TransactionSim.isPassing(reply.get())) {
                sim.after(10, () -> commit(begun, key, attempt, records, answer));
            } else if (reply.get() instanceof TransactionReply.Ended) {
                attempt.told = Optional.of(Outcome.COMMIT);
                answer.accept(records);
            }
        });
    }

    /// Each request is there once, and where its client was told.
    void check(Map<SimAttempt, Optional<Outcome>> outcomes) {
        attempts.forEach((which, all) -> {
            var committed = all.stream()
                    .filter(one -> outcomes.getOrDefault(one, Optional.empty()).equals(Optional.of(Outcome.COMMIT)))
                    .toList();
            if (committed.size() > 1 || (committed.isEmpty() && answers.containsKey(which))) {
                throw new SimViolation("request " + number + "/" + which + " is there " + committed.size() + " times");
            }
            var answer = answers.get(which);
            if (answer != null && answer.getFirst().baseOffset() != committed.getFirst().number) {
                throw new SimViolation("request " + number + "/" + which + " has the answer of an aborted attempt");
            }
        });
    }
}
