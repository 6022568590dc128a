package io.weirlog.client;

import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Atomically writes records to any topics and commits group offsets. Only one thread may use it at a time, but any
/// thread may call [#close].
///
/// ```
/// try (var producer = client.transactions("transfers")) {
///     producer.run(transaction -> {
///         transaction.send("accounts", "ann", "-10");
///         transaction.send("accounts", "bob", "+10");
///     });
/// }
/// ```
/// Consumers see all of a transaction or none of it, unless they ask for [Isolation#READ_UNCOMMITTED].
/// After a leader change or a broker failure, the producer retries until the transaction timeout, without duplicates.
///
/// The instance that started last owns the transactional id. Earlier instances get a [ProducerFencedException].
public final class TransactionalProducer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionalProducer.class);

    private final SingleUser use = new SingleUser("transactional producer");
    private final TransactionOptions options;
    private final StreamProducer records;
    private final TransactionSession session;
    private final Consumer<TransactionalProducer> onClosed;

    /// @param records the producer that sends the records of this transactional id
    TransactionalProducer(
            TransactionOptions options,
            UnaryCalls calls,
            StreamProducer records,
            Consumer<TransactionalProducer> onClosed) {
        this.options = options;
        this.records = records;
        this.session = new TransactionSession(
                options,
                new TransactionCoordinator(options, calls),
                records,
                calls.connections().config().requestTimeout());
        this.onClosed = onClosed;
    }

    private interface Work<E extends Exception> {
        void on(OpenTransaction transaction) throws E;
    }

    /// Runs the block in a transaction, and returns once that is committed. If the block throws, the transaction is
    /// aborted and the exception is rethrown.
    ///
    /// @throws TransactionAbortedException if nothing was written, and running it again may help
    /// @throws ProducerFencedException if another instance has taken over: nothing was written, and nothing will be
    /// @throws TransactionInDoubtException if no broker confirmed the outcome in time, or none still knows it
    /// @throws WeirlogException if nothing was written and a retry would fail too, as with an oversized record
    public <E extends Exception> void run(TransactionBlock<E> block) throws E {
        write(block::run);
    }

    private <E extends Exception> void write(Work<E> work) throws E {
        use.take();
        try {
            var transaction = session.begin();
            try {
                work.on(transaction);
            } catch (Throwable e) {
                session.abort(transaction);
                throw e;
            }
            session.commit(transaction);
        } finally {
            use.release();
        }
    }

    /// Polls a group consumer, transforms the records, and commits the output and the group's offsets in one
    /// transaction. Each record therefore takes effect exactly once. If the transaction aborts, the next call or
    /// the partitions' new owner reads the same records again.
    ///
    /// The consumer should use [Isolation#READ_COMMITTED] if its topics are written in transactions. This call
    /// disables its automatic commits.
    ///
    /// @param timeout how long to wait for records
    /// @return the number of records processed; 0 if none arrived in time or their partitions moved to another
    ///     member
    /// @throws TransactionAbortedException also if a loop or stream over the records has ended early
    /// @throws WeirlogException as [#run] and [GroupConsumer#poll]
    public <E extends Exception> int transform(
            GroupConsumer consumer, Duration timeout, RecordsTransformer<E> transformer) throws E {
        Checks.given("transformer", transformer);
        if (!(consumer instanceof StreamGroupConsumer reading)) {
            throw new IllegalArgumentException(
                    "the consumer must come from WeirlogClient.groupConsumer, it is " + consumer);
        }
        try {
            return reading.deal(
                    timeout,
                    (read, progress) -> write(transaction -> {
                        reading.requireSite();
                        if (!read.isEmpty()) {
                            transformer.transform(read, transaction);
                            reading.requireFinished();
                        }
                        transaction.commit(progress.committer(), progress.offsets());
                    }));
        } catch (TransactionAbortedException e) {
            if (!isRebalance(e.reason())) {
                throw e;
            }
            LOG.info("{}", e.getMessage());
            return 0;
        }
    }

    private static boolean isRebalance(ErrorReason reason) {
        return reason == ErrorReason.ERROR_REASON_PARTITION_NOT_OWNED
                || reason == ErrorReason.ERROR_REASON_STALE_MEMBER_EPOCH
                || reason == ErrorReason.ERROR_REASON_UNKNOWN_MEMBER;
    }

    /// Rejects new transactions, and waits up to the transaction timeout for one in progress on another thread.
    @Override
    public void close() {
        close(options.timeout());
    }

    void close(Duration timeout) {
        use.end();
        Closing.within(timeout, wait -> use.afterwards(() -> {}, wait));
        records.close(Duration.ZERO);
        onClosed.accept(this);
    }
}
