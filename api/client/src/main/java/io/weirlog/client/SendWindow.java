package io.weirlog.client;

import java.util.List;
import java.util.Optional;

/// Tracks one partition's sent but incomplete batches, in record order. It decides which may be sent or retried, so
/// that records are never reordered in the log. Pure.
///
/// The caller reports each attempt's result with exactly one of [#appended], [#unknown], [#refused], [#rejected],
/// [#outOfSequence] and [#split]. All but the last return the batches that fail as a result.
sealed interface SendWindow<B> permits AbstractSendWindow {
    /// The outcome of an unacknowledged batch.
    enum Fate {
        NOT_APPENDED,
        /// The batch was not appended, but a later one was or may have been. Resending it would reorder records.
        OVERTAKEN,
        /// The batch may be in the log.
        UNKNOWN
    }

    record Ended<B>(B batch, Fate fate) {}

    boolean isEmpty();

    boolean anyInFlight();

    boolean mayTakeNew();

    void sent(B batch);

    /// Returns the first batch awaiting a retry, if it may be sent now. Call [#resent] when sending it.
    Optional<B> nextToResend();

    void resent(B batch);

    /// Returns the batch's producer identity and sequence, or empty without idempotence. They change only while no copy
    /// of the batch can be in flight or in a log.
    Optional<ProducerNumbers> numbers(B batch);

    /// The batch is in the log.
    List<Ended<B>> appended(B batch);

    /// Reports that the attempt's outcome is unknown: the batch may be in the log, or may still reach it.
    List<Ended<B>> unknown(B batch);

    /// The batch was not appended this time; it may be sent again.
    List<Ended<B>> refused(B batch);

    /// Reports that the batch was not appended and will not be retried. It may be in flight or awaiting a retry.
    List<Ended<B>> rejected(B batch);

    /// Returns whether a refused batch may be passed to [#split]: its parts can neither repeat nor reorder records, and
    /// it has not expired.
    boolean maySplit(B batch);

    /// Replaces a batch that was not appended with its `parts`.
    void split(B batch, List<B> parts);

    /// The batch was not appended, because those before it in its producer's sequence are missing.
    List<Ended<B>> outOfSequence(B batch);

    /// Reports the batch's delivery timeout. A batch in flight stays in the window until its attempt's result is
    /// reported.
    List<Ended<B>> expired(B batch);

    /// Whether the window needs a producer identity from [#begin] before it can send.
    boolean needsProducer();

    /// Returns the producer identity, or empty if it is unset, renounced, or not needed without idempotence.
    Optional<ProducerIdentity> producer();

    /// Switches to a new producer id or epoch.
    List<Ended<B>> begin(ProducerIdentity next);

    /// Retires the current identity, which may now belong to another producer. Sent batches keep it; new ones need
    /// another.
    void renounce();

    /// Retires the identity for the sent batches too, because no leader that knows it will be asked again. Once none
    /// is in flight, they get another identity, or fail if they may be in the log.
    void strand();

    /// The batches that wait to be sent again, in order.
    List<B> waiting();

    List<B> inFlight();
}
