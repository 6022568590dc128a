package io.weirlog.client;

/// Writes one transaction, for [TransactionalProducer#run].
///
/// @param <E> the checked exception that the block may throw
@FunctionalInterface
public interface TransactionBlock<E extends Exception> {
    /// Performs the transaction's writes. The transaction is committed if this method returns, and aborted if it
    /// throws.
    void run(Transaction transaction) throws E;
}
