package io.weirlog.client;

import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/// The simulator's way into the Java producer: the window that decides for one partition what is sent again, under
/// which numbers, and how a batch ends.
public final class WindowPort<B> {
    private final SendWindow<B> window;

    private WindowPort(SendWindow<B> window) {
        this.window = window;
    }

    public static <B> WindowPort<B> idempotent(int sizeMax, ToIntFunction<B> recordCount) {
        return new WindowPort<>(new SequencedWindow<>(sizeMax, recordCount));
    }

    public static <B> WindowPort<B> withoutNumbers(int sizeMax) {
        return new WindowPort<>(new OrderedWindow<>(sizeMax));
    }

    /// A batch that will not be acknowledged.
    ///
    /// @param mayBeInLog false: its writer is told that it surely is not, and never will be
    public record Ended<B>(B batch, boolean mayBeInLog) {}

    /// What a batch carries.
    public record Numbers(long producerId, short producerEpoch, int baseSequence) {}

    public boolean isEmpty() {
        return window.isEmpty();
    }

    public boolean holds(B batch) {
        return window.inFlight().contains(batch) || window.waiting().contains(batch);
    }

    public boolean needsProducer() {
        return window.needsProducer();
    }

    public List<Ended<B>> begin(long producerId, short epoch) {
        return ended(window.begin(new ProducerIdentity(producerId, epoch)));
    }

    /// The first batch that has to be sent again before any other.
    public Optional<B> again() {
        return window.nextToResend();
    }

    public void resent(B batch) {
        window.resent(batch);
    }

    public boolean mayTakeNew() {
        return window.mayTakeNew();
    }

    public void sent(B batch) {
        window.sent(batch);
    }

    public Optional<Numbers> numbers(B batch) {
        return window.numbers(batch)
                .map(numbers -> new Numbers(
                        numbers.producer().producerId(), numbers.producer().epoch(), numbers.baseSequence()));
    }

    public List<Ended<B>> appended(B batch) {
        return ended(window.appended(batch));
    }

    public List<Ended<B>> unknown(B batch) {
        return ended(window.unknown(batch));
    }

    public List<Ended<B>> refused(B batch) {
        return ended(window.refused(batch));
    }

    public List<Ended<B>> outOfSequence(B batch) {
        return ended(window.outOfSequence(batch));
    }

    public List<Ended<B>> expired(B batch) {
        return ended(window.expired(batch));
    }

    private static <B> List<Ended<B>> ended(List<SendWindow.Ended<B>> ended) {
        return ended.stream()
                .map(one -> new Ended<>(one.batch(), one.fate() == SendWindow.Fate.UNKNOWN))
                .toList();
    }
}
