package io.weirlog.simulation;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.log.ProducerTable;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.group.CoordinatorPort;
import io.weirlog.server.partition.OpenTransactions;
import io.weirlog.server.transaction.TransactionPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Clients of the brokers' transactions, the ways between them and their coordinators, and what is known of each
/// transaction: its end is what its first marker says.
final class SimTransactions implements Activity {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 3));
    /// How long a coordinator holds its answer to a leader, and how long that waits for it.
    private static final long HOLD_MILLIS = 1_000;
    private static final long ANSWER_MICROS_MAX = 1_500_000;
    /// Once all else is at rest, clients learn within this time that their transactions are over.
    private static final long QUIET_MICROS_MAX =
            SimTransactor.TIMEOUT_MILLIS_MAX * 1000L + TransactionDeadlines.END_MICROS_MAX;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    final SimInternalTopic topic;
    final SimMarkers markers;
    private final TransactionDeadlines deadlines = new TransactionDeadlines();
    private final List<SimTransactor> producers = new ArrayList<>();
    private final Map<Long, SimTransaction> byValue = new HashMap<>();
    private BiConsumer<SimNode, SimTransactor> atEnd = (_, _) -> {};
    private long restMicros = Long.MAX_VALUE;

    SimTransactions(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("transactions");
        this.topic = new SimInternalTopic(cluster, InternalTopics.TRANSACTIONS, TOPIC);
        this.markers = new SimMarkers(cluster, deadlines);
    }

    @Override
    public void setUp() {

        topic.create();
        producers.add(new SimTransactor(cluster, "riser", true));
        producers.add(new SimTransactor(cluster, "keeper", false));
    }

    @Override
    public void start() {
        producers.forEach(SimTransactor::start);
    }

    @Override
    public void stop() {
        producers.forEach(SimTransactor::stop);
    }

    /// The records of a transaction.
    void writes(SimTransaction transaction, long firstValue, int records) {
        for (var value = firstValue; value < firstValue + records; value++) {
            byValue.put(value, transaction);
        }
    }

    // For the oracle.

    /// How it has ended; empty if it has not.
    Optional<Outcome> outcome(SimTransaction transaction) {
        return markers.outcome(transaction.producer.id(), transaction.number);
    }

    /// See [SimMarkers#hasEndedInGroups].
    boolean hasEndedInGroups(TopicPartition coordinated, long producerId, int number) {
        return markers.hasEndedInGroups(coordinated, producerId, number);
    }

    boolean isAborted(long value) {
        var transaction = byValue.get(value);
        return transaction != null && outcome(transaction).equals(Optional.of(Outcome.ABORT));
    }

    /// Empty for a record outside transactions.
    Optional<OrderCheck.Transaction> transactionOf(long value) {
        return Optional.ofNullable(byValue.get(value))
                .map(transaction -> new OrderCheck.Transaction(transaction.producer.epoch(), isAborted(value)));
    }

    /// Whether readers of committed records may be shown it.
    boolean isVisible(long value) {
        var transaction = byValue.get(value);
        return transaction == null || outcome(transaction).equals(Optional.of(Outcome.COMMIT));
    }

    String describe(long value) {
        var transaction = byValue.get(value);
        return transaction == null ? "in no transaction" : transaction + ", ended by " + outcome(transaction);
    }

    @Override
    public Optional<String> unrest() {
        return topic.unrest().or(this::unended);
    }

    /// Why transactions have not come to an end, while everything else has; empty if they have. They may take a
    /// timeout, and some time for the markers.
    private Optional<String> unended() {
        restMicros = Math.min(restMicros, world.nowMicros());
        // A transaction that cannot get its markers never ends, but its coordinator still stores the abort.
        if ((lacksLeadersForMarkers() || isLeftWithoutCoordinators())
                && world.nowMicros() < restMicros + SimTransactor.TIMEOUT_MILLIS_MAX * 1000L) {
            return Optional.of("a transaction may still time out");
        }
        if (isLeftWithoutCoordinators()) {
            return Optional.empty();
        }
        var unended = unendedTransaction()
                .or(() -> cluster.partitionIds().stream()
                        .flatMap(id -> hanging(id).stream())
                        .findFirst());
        ClusterOracle.check(
                unended.isEmpty() || world.nowMicros() < restMicros + QUIET_MICROS_MAX,
                "P4: %s, long after its timeout",
                unended.orElse(""));
        return unended;
    }

    private Optional<String> unendedTransaction() {
        return lacksLeadersForMarkers()
                ? Optional.empty()
                : producers.stream()
                        .flatMap(producer -> producer.unended().stream())
                        .findFirst();
    }

    /// What nobody may lead gets no marker any more.
    private boolean lacksLeadersForMarkers() {
        return SimReplica.all(cluster).stream().map(SimReplica::id).anyMatch(cluster::isLeftWithoutReplicas);
    }

    private Optional<String> hanging(TopicPartition id) {
        return heldBack(id)
                .flatMap(view -> openProducers(view)
                        .filter(producer -> !cluster.oracle.hasLostMarker(id, producer))
                        .findFirst()
                        .map(producer -> "a transaction hangs in p" + id.partition() + ": " + producer));
    }

    /// How far readers of committed records must get: to the end, or to a transaction whose marker is lost.
    long readableEnd(TopicPartition id) {
        return heldBack(id).stream()
                .flatMap(SimTransactions::openProducers)
                .filter(producer -> cluster.oracle.hasLostMarker(id, producer))
                .mapToLong(producer -> producer.transactionStart().orElseThrow())
                .min()
                .orElseGet(() -> cluster.oracle.committedEnd(id));
    }

    /// The leader's view, if an open transaction holds back readers of committed records.
    private Optional<PartitionView.Leading> heldBack(TopicPartition id) {
        var view = cluster.latestPartition(id)
                .leader()
                .flatMap(leader -> cluster.node(leader.value()).life())
                .flatMap(life -> life.view(id));
        if (cluster.isLeftWithoutReplicas(id) || !(view.orElse(null) instanceof PartitionView.Leading leading)) {
            return Optional.empty();
        }
        var end = leading.highWatermark();
        return leading.log().lastStableOffset(end).isBefore(end) ? Optional.of(leading) : Optional.empty();
    }

    private static Stream<ProducerTable.Entry> openProducers(PartitionView.Leading view) {
        return view.log().producers().stream()
                .filter(producer -> producer.transactionStart().isPresent());
    }

    /// Then nobody can end transactions any more.
    boolean isLeftWithoutCoordinators() {
        return MetadataImage.of(cluster.metadata.latest()).topic(TOPIC).stream()
                .flatMap(found -> found.partitions().stream())
                .anyMatch(cluster::isLeftWithoutReplicas);
    }

    /// Transactions have ended in time, and clients were told the truth.
    @Override
    public void check() {
        if (!isLeftWithoutCoordinators()) {
            deadlines.check(cluster.lastFaultMicros(), world.nowMicros(), cluster::isLeftWithoutReplicas);
        }
        var mayMissMarkers = isLeftWithoutCoordinators() || lacksLeadersForMarkers();
        for (var transaction : producers.stream()
                .flatMap(producer -> producer.transactions().stream())
                .toList()) {
            var outcome = outcome(transaction);
            var mayBeMissing = mayMissMarkers || !transaction.isAcknowledged;
            transaction.told.ifPresent(told -> ClusterOracle.check(
                    outcome.map(told::equals).orElse(mayBeMissing || told == Outcome.ABORT),
                    "P5: %s has ended with %s",
                    transaction,
                    outcome));
        }
    }

    // The ways to coordinators.

    /// Now and then another node, which leads no longer.
    Optional<SimNode> leader(TopicPartition id) {
        var leader = MetadataImage.of(cluster.metadata.latest()).partition(id).flatMap(image -> image.leader());
        return random.nextInt(20) == 0
                ? Optional.of(cluster.node(1 + random.nextInt(cluster.plan.nodes())))
                : leader.map(broker -> cluster.node(broker.value()));
    }

    /// Where a group is kept, if this run has groups.
    Optional<TopicPartition> coordinated(String group) {
        return cluster.plan.groups()
                ? CoordinatorPort.partitionOf(group, MetadataImage.of(cluster.metadata.latest()))
                : Optional.empty();
    }

    /// Runs an action once, with the coordinator and the producer, when the next request to end a transaction is sent.
    void atNextEnd(BiConsumer<SimNode, SimTransactor> action) {
        atEnd = action;
    }

    private SimTransactor owner(String id) {
        return producers.stream().filter(each -> each.id.equals(id)).findFirst().orElseThrow();
    }

    /// Asks the coordinator of a transactional id. Questions and answers may get lost.
    void ask(String id, TransactionRequest request, long lateMicros, Consumer<Answer<TransactionReply>> answer) {
        var isLost = random.nextInt(30) == 0;
        var coordinator = TransactionPort.partitionOf(id, MetadataImage.of(cluster.metadata.latest()))
                .flatMap(this::leader);
        if (request instanceof TransactionRequest.End && coordinator.isPresent()) {
            atEnd.accept(coordinator.get(), owner(id));
            atEnd = (_, _) -> {};
        }
        world.after(
                lateMicros + cluster.network.delay(),
                () -> coordinator
                        .flatMap(SimNode::life)
                        .filter(SimLife::isOpen)
                        .ifPresent(life -> life.here(() -> {
                            var _ = life.broker()
                                    .transactions()
                                    .ask(id, request)
                                    .thenAccept(reply -> {
                                        if (life.isAlive()) {
                                            noteOpening(id, request, reply);
                                        }
                                        if (life.isAlive() && !isLost) {
                                            world.after(cluster.network.delay(), () -> answer.accept(reply));
                                        }
                                    });
                        })));
    }

    private void noteOpening(String id, TransactionRequest request, Answer<TransactionReply> reply) {
        if (request instanceof TransactionRequest.Confirm(var _, var producer, var partitions, var _, var _)
                && reply instanceof Answer.Given<TransactionReply>(TransactionReply.Open(var number))) {
            var owner = owner(id);
            partitions.forEach(partition ->
                    deadlines.open(producer.id(), number, partition, owner.timeoutMillis, world.nowMicros()));
        }
    }

    /// What a broker asks with that has got something of this transaction. The answer may be old when it comes.
    ///
    /// @param isHasty whether the producer gives up early; a late answer then races with the marker of its abort
    OpenTransactions confirmations(SimLife asks, SimTransaction transaction, boolean isHasty) {
        return (id, producerId, epoch, partition, joins) -> {
            var answer = new CompletableFuture<OpenTransactions.Confirmation>();
            var late = isHasty || random.nextInt(10) == 0 ? random.nextInt(1_400_000) : 0;
            confirm(
                    transaction,
                    partition,
                    joins,
                    HOLD_MILLIS,
                    reply -> world.after(
                            late, () -> asks.here(() -> answer.complete(TransactionPort.confirmation(id, reply)))));
            world.after(ANSWER_MICROS_MAX, () -> {
                if (!answer.isDone()) {
                    asks.here(() -> answer.complete(new OpenTransactions.Confirmation.Unavailable("no answer")));
                }
            });
            return answer;
        };
    }

    /// Asks whether the transaction is open in a partition.
    ///
    /// @param joins whether to make it a part of the transaction
    void confirm(
            SimTransaction transaction,
            TopicPartition partition,
            boolean joins,
            long holdMillis,
            Consumer<Answer<TransactionReply>> answer) {
        world.count("transaction asked about");
        var request = new TransactionRequest.Confirm(
                new TransactionalId(transaction.id),
                transaction.producer,
                new TreeSet<>(List.of(partition)),
                joins,
                holdMillis);
        ask(transaction.id, request, 0, reply -> {
            if (reply instanceof Answer.Given<TransactionReply>(TransactionReply.Open(var number))) {
                opened(transaction, number);
            }
            answer.accept(reply);
        });
    }

    /// Of producers that keep their epoch, what is late may find the next transaction open.
    private static void opened(SimTransaction transaction, int number) {
        if (transaction.number == 0 && (transaction.rises || !transaction.isLeft)) {
            transaction.number = number;
        }
        ClusterOracle.check(
                transaction.number == number || !transaction.rises, "P4: %s is taken for %s", transaction, number);
    }
}
