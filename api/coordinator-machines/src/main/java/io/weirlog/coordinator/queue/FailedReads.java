package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.QueueDescription;
import java.util.Optional;

/// Remembers the first job of a partition that a broker failed to read. Offers need only headers, so they do not show
/// damaged records.
final class FailedReads {
    private final Source source;
    private Optional<Failure> first = Optional.empty();

    private record Failure(long generation, long offset, long wallMillis) {}

    FailedReads(Source source) {
        this.source = source;
    }

    void failed(OpenSlot open, Changes changes) {
        if (current().filter(known -> known.offset() <= open.start()).isEmpty()) {
            first = Optional.of(new Failure(source.cursor().generation(), open.start(), changes.wallMillis()));
        }
    }

    /// Notes that the slot's records have reached a worker.
    void delivered(OpenSlot open) {
        first = first.filter(failed -> failed.offset() < open.start() || failed.offset() >= open.end());
    }

    private Optional<Failure> current() {
        return first.filter(failed -> failed.generation() == source.cursor().generation()
                && (!source.slots(failed.offset(), failed.offset() + 1).isEmpty()
                        || source.pages().contains(failed.offset())));
    }

    Optional<QueueDescription.Trouble> trouble() {
        return current()
                .map(failed -> new QueueDescription.Trouble(
                        "the job at offset %d could not be read: its batch is damaged or its replicas are unavailable"
                                .formatted(failed.offset()),
                        failed.wallMillis()));
    }
}
