package io.weirlog.simulation;

import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionError;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.coordinator.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// A transactional id, and the processes that use it: one after the other as a rule. Now and then one vanishes in the
/// middle of a transaction, or a new one takes over while the other still writes.
final class SimTransactor {
    static final int TIMEOUT_MILLIS_MAX = 8_000;

    final ClusterSim cluster;
    final String id;
    /// Whether a process has a new epoch with each transaction; else it keeps its own until something goes wrong.
    final boolean rises;
    final int timeoutMillis;
    final Random random;
    /// The last transaction that has committed offsets, and whose end is visible.
    int offsetsCommitted;

    private final SimWorld world;
    private final List<SimTransaction> transactions = new ArrayList<>();
    private final List<SimTransactionalProcess> processes = new ArrayList<>();
    private boolean stopped;
    /// Whether the coordinator has said that nothing is open, after all faults had stopped.
    private boolean hasEnded;

    SimTransactor(ClusterSim cluster, String id, boolean rises) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.id = id;
        this.rises = rises;
        this.random = world.random("transactor " + id);
        this.timeoutMillis =
                (int) cluster.plan.scaled(TIMEOUT_MILLIS_MAX / 8 + random.nextInt(TIMEOUT_MILLIS_MAX * 7 / 8));
    }

    void start() {
        startAnother(500_000);
        world.after(cluster.plan.scaled(3_000_000 + random.nextInt(20_000_000)), () -> startAnother(1));
    }

    /// Takes over from whoever uses the id now.
    void startAnother(int microsMax) {
        world.after(random.nextInt(microsMax), () -> {
            if (!stopped) {
                world.count("transactional process started");
                var process = new SimTransactionalProcess(this);
                processes.add(process);
                process.init(Optional.empty());
            }
        });
    }

    boolean hasStopped() {
        return stopped;
    }

    /// Whether a process is the latest one of this id.
    boolean isLatest(SimTransactionalProcess process) {
        return process.equals(processes.getLast());
    }

    /// The group whose offsets its transactions commit.
    String group() {
        return "group of " + id;
    }

    SimTransaction begin(Producer producer) {
        var transaction = new SimTransaction(id, producer, rises, transactions.size() + 1);
        transactions.add(transaction);
        world.count("transaction begun");
        world.say(() -> transaction + " begins");
        return transaction;
    }

    /// Whether the end of a transaction may have been told to groups, as a commit.
    ///
    /// @param ordinal 0 for none
    boolean mayHaveCommitted(int ordinal) {
        return ordinal == 0
                || cluster.transactions.outcome(transactions.get(ordinal - 1)).equals(Optional.of(Outcome.COMMIT));
    }

    List<SimTransaction> transactions() {
        return transactions;
    }

    // The end.

    void stop() {
        stopped = true;
        lookForEnd();
    }

    private void lookForEnd() {
        if (!isBusy()) {
            cluster.transactions.ask(id, new TransactionRequest.Describe(new TransactionalId(id)), 0, this::described);
        }
        world.after(300_000, () -> {
            if (!hasEnded) {
                lookForEnd();
            }
        });
    }

    private boolean isBusy() {
        return processes.stream().anyMatch(SimTransactionalProcess::isBusy);
    }

    private void described(Answer<TransactionReply> answer) {
        if (answer instanceof Answer.Given<TransactionReply>(var reply)) {
            hasEnded = switch (reply) {
                case TransactionReply.Described(var summary, var _, var _) ->
                    switch (summary.state()) {
                        case OPEN, COMMITTING, ABORTING -> false;
                        case EMPTY, COMMITTED, ABORTED -> true;
                    };
                case TransactionReply.Refused refused -> refused.reason() == TransactionError.UNKNOWN_ID;
                default -> throw new ClusterOracle.Violation("an answer to another request: " + reply);
            };
        }
    }

    /// Why its last transaction is not over; empty if it is.
    Optional<String> unended() {
        return hasEnded
                ? Optional.empty()
                : Optional.of(
                        "the last transaction of " + id + " has not ended" + (isBusy() ? ", its client waits" : ""));
    }
}
