package io.weirlog.coordinator.transaction;

import io.weirlog.record.TransactionMarker.Outcome;
import java.util.Optional;
import java.util.UUID;

/// One process that writes transactions under an id, until another one has taken over.
final class SimProducer {
    private final TransactionSim sim;
    private final TransactionalId id;
    /// False for one that keeps its epoch, as older clients of Kafka.
    private final boolean epochRises;
    private final String name;
    private int transactions;

    SimProducer(TransactionSim sim, TransactionalId id, boolean epochRises, int instance) {
        this.sim = sim;
        this.id = id;
        this.epochRises = epochRises;
        this.name = id + "/" + instance;
    }

    void init() {
        init(new UUID(sim.random().nextLong(), sim.random().nextLong()));
    }

    private void init(UUID request) {
        var init = new TransactionRequest.Init(
                id, TransactionSim.TIMEOUT_MILLIS, Optional.empty(), Optional.of(request), 100, "ann");
        sim.ask(init, reply -> {
            if (reply.isPresent() && reply.get() instanceof TransactionReply.Initialized(var producer)) {
                begin(producer);
            } else {
                sim.after(10, () -> init(request));
            }
        });
    }

    private void begin(Producer producer) {
        if (!sim.isCalm()) {
            var attempt = sim.attempt(name + "#" + transactions++);
            sim.later(20, () -> write(producer, attempt, sim.random().nextInt(1, 6)));
        }
    }

    private void write(Producer producer, SimAttempt attempt, int left) {
        if (left == 0) {
            if (sim.random().nextInt(40) == 0) {
                sim.count("processes that vanished");
                return;
            }
            var outcome = sim.random().nextInt(4) == 0 ? Outcome.ABORT : Outcome.COMMIT;
            sim.later(
                    sim.random().nextInt(10) == 0 ? 2 * TransactionSim.TIMEOUT_MILLIS : 5,
                    () -> end(producer, attempt, outcome));
            return;
        }
        var partition = sim.anyPartition();
        if (epochRises) {
            append(producer, attempt, partition, true, left);
        } else {
            sim.confirm(id, producer, partition.id, true, number -> {
                if (number.isPresent()) {
                    append(producer, attempt, partition, false, left);
                } else {
                    end(producer, attempt, Outcome.ABORT);
                }
            });
        }
    }

    private void append(Producer producer, SimAttempt attempt, SimPartition partition, boolean joins, int left) {
        partition.append(producer, attempt, answer -> sim.confirm(id, producer, partition.id, joins, answer), done -> {
            if (done) {
                sim.later(3, () -> write(producer, attempt, left - 1));
            } else {
                sim.count("appends refused");
                end(producer, attempt, Outcome.ABORT);
            }
        });
    }

    private void end(Producer producer, SimAttempt attempt, Outcome outcome) {
        var wait = sim.random().nextBoolean() ? 50 : 0;
        sim.ask(new TransactionRequest.End(id, producer, outcome, epochRises, wait), reply -> {
            if (reply.isEmpty() || TransactionSim.isPassing(reply.get())) {
                sim.after(10, () -> end(producer, attempt, outcome));
            } else if (reply.get() instanceof TransactionReply.Ended(var next, var _)) {
                attempt.told = Optional.of(outcome);
                if (epochRises || next.equals(producer)) {
                    begin(next);
                } else {
                    init();
                }
            } else {
                ended(producer, attempt, ((TransactionReply.Refused) reply.get()).reason());
            }
        });
    }

    private void ended(Producer producer, SimAttempt attempt, TransactionError reason) {
        sim.count("ends refused: " + reason);
        if (reason == TransactionError.ABORTED) {
            attempt.told = Optional.of(Outcome.ABORT);
            end(producer, attempt, Outcome.ABORT);
        }
        // Otherwise another instance goes on.
    }
}
