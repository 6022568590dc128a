package io.weirlog.client;

import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.List;

/// The consumer without a group: everything happens on the thread that polls.
final class StreamConsumer extends ReadingConsumer {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final ConsumeSession session;
    private final java.util.function.Consumer<Consumer> onClosed;

    StreamConsumer(
            ConsumerOptions options,
            ConsumeSession session,
            Admin admin,
            java.util.function.Consumer<Consumer> onClosed) {
        super(options.maxPollRecords(), session, admin, "");
        this.session = session;
        this.onClosed = onClosed;
    }

    @Override
    public List<ConsumerRecord> poll(Duration timeout) {
        return use.alone(() -> counted(timeout));
    }

    @Override
    void onProblem(PartitionReading reading, Problem problem) {
        if (ReconnectingStream.isRetriable(problem, 1)) {
            session.tryAgain(reading, problem);
            return;
        }
        var failed = WeirlogException.of(problem);
        if (PartitionReader.isBehind(reading, failed, reading.isReached())) {
            session.tryAgain(reading, problem);
            return;
        }
        if (!PartitionReader.isLeftBehind(reading, failed)) {
            throw failed;
        }
    }

    @Override
    public void close() {
        end();
        session.interrupt();
        Closing.within(CLOSE_TIMEOUT, wait -> use.afterwards(this::release, wait));
        onClosed.accept(this);
    }

    private void release() {
        reader.drop();
        // A concurrent poll may have opened another stream.
        session.interrupt();
    }
}
