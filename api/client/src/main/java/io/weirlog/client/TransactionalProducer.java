package io.weirlog.client;

import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes transactions: records to any topics, and offsets of groups, all or nothing. For one thread at a time; only
/// [#close] may come from another.
///
/// ```
/// try (var producer = client.transactions("transfers")) {
///     producer.run(transaction -> {
///         transaction.send("accounts", "ann", "-10");
///         transaction.send("accounts", "bob", "+10");
///     });
/// }
/// ```
/// Readers with [Isolation#READ_COMMITTED] see all of it, or nothing; others see records at once. Brokers that move or
/// die are waited for until the transaction's timeout, and nothing is doubled by that.
///
/// One instance at a time has a transactional id: whoever begins last. A former one gets [ProducerFencedException].
public final class TransactionalProducer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionalProducer.class);

    private final SingleUser use = new SingleUser("transactional producer");
    private final TransactionOptions options;
    private final StreamProducer records;
    private final TransactionSession session;
    private final Consumer<TransactionalProducer> onClosed;

    /// @param records that belong to transactions of this id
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

    /// Writes what the block sends, and returns once that is committed. If the block throws, nothing of it is written,
    /// and what it threw is thrown on.
    ///
    /// @throws TransactionAbortedException if nothing was written, and running it again may help
    /// @throws ProducerFencedException if another instance has taken over: nothing was written, and nothing will be
    /// @throws TransactionInDoubtException if no broker told in time whether it is committed
    /// @throws WeirlogException if nothing was written, and would not be another time, as with a record that is too
    ///     large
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

    /// Polls a group's consumer, and has the records' effect written together with the group's new offsets: each
    /// record has its effect once, whatever fails. If anything does, the next call reads the same records again, or
    /// another member that owns their partitions by then.
    ///
    /// The consumer should read with [Isolation#READ_COMMITTED] if its topics are written in transactions. It
    /// commits nothing by itself any more.
    ///
    /// @param timeout how long to wait for records
    /// @return how many records were dealt with: 0 if none came in time, or if they went to another member
    /// @throws WeirlogException as [#run] and [GroupConsumer#poll]
    public <E extends Exception> int transform(
            GroupConsumer consumer, Duration timeout, RecordsTransformer<E> transformer) throws E {
        if (!(consumer instanceof StreamGroupConsumer reading)) {
            throw new IllegalArgumentException("the consumer must come from WeirlogClient.groupConsumer");
        }
        try {
            return reading.deal(
                    timeout,
                    (read, progress) -> write(transaction -> {
                        if (!read.isEmpty()) {
                            transformer.transform(read, transaction);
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

    /// Waits for a transaction under way in another thread, at most for its timeout, and takes no further one.
    @Override
    public void close() {
        use.end();
        use.afterwards(() -> {}, options.timeout());
        records.close(Duration.ZERO);
        onClosed.accept(this);
    }
}
