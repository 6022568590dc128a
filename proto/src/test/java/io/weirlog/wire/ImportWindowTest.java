package io.weirlog.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.record.BatchFormat;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Compares the window with a model that keeps every batch and derives each answer from the whole history.
class ImportWindowTest {
    private static final int BATCHES_MAX = 5;
    private static final int BYTES_MAX = 600;

    private enum Answer {
        NONE,
        APPENDED,
        UNKNOWN,
        LOG_TOO_SHORT,
        LOG_TOO_LONG,
        CORRUPT
    }

    private static final class Sent {
        final long id;
        final long offset;
        final ByteBuffer bytes;
        Answer answer = Answer.NONE;

        Sent(long id, long offset, ByteBuffer bytes) {
            this.id = id;
            this.offset = offset;
            this.bytes = bytes;
        }

        AppendResult result() {
            var result = AppendResult.newBuilder().setCorrelationId(id);
            if (answer != Answer.APPENDED) {
                result.getFailureBuilder()
                        .setOutcome(
                                answer == Answer.UNKNOWN
                                        ? AppendOutcome.APPEND_OUTCOME_UNKNOWN
                                        : AppendOutcome.APPEND_OUTCOME_NOT_APPENDED)
                        .getProblemBuilder()
                        .setReason(
                                answer == Answer.LOG_TOO_SHORT || answer == Answer.LOG_TOO_LONG
                                        ? ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET
                                        : ErrorReason.ERROR_REASON_BATCH_CORRUPT)
                        .putMetadata(
                                "log_end_offset", Long.toString(offset + (answer == Answer.LOG_TOO_LONG ? 1 : -1)));
            }
            return result.build();
        }

        ImportWindow.Failure failure() {
            return new ImportWindow.Failure(
                    result().getFailure().getProblem(), answer == Answer.UNKNOWN || answer == Answer.LOG_TOO_SHORT);
        }
    }

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Sent> history = new ArrayList<>();
    private long position = 7;
    private final ImportWindow window = new ImportWindow(position, BATCHES_MAX, BYTES_MAX);

    @Test
    void agreesWithTheModelWhateverTheOrderOfResults() {
        while (history.size() < 500) {
            switch (random.nextInt(10)) {
                case 0 -> restart();
                case 1 -> deliver(new Sent(random.nextBoolean() ? 0 : history.size() + 1, 0, ByteBuffer.allocate(0)));
                case 2, 3, 4 -> add();
                default ->
                    unacknowledged().stream()
                            .filter(sent -> sent.answer == Answer.NONE && random.nextBoolean())
                            .findFirst()
                            .ifPresent(this::deliver);
            }
            var open = unacknowledged();
            assertEquals(position, window.position());
            assertEquals(open.isEmpty(), window.isEmpty());
            assertEquals(open.isEmpty() ? position : open.get(0).offset, window.acknowledgedEnd());
        }
    }

    private List<Sent> unacknowledged() {
        return history.stream()
                .dropWhile(sent -> sent.answer == Answer.APPENDED)
                .toList();
    }

    private void add() {
        int bytes = random.nextBoolean() ? 100 : 100 * random.nextInt(1, 9);
        var open = unacknowledged();
        int total =
                bytes + open.stream().mapToInt(sent -> sent.bytes.remaining()).sum();
        boolean fits = open.isEmpty() || (open.size() < BATCHES_MAX && total <= BYTES_MAX);
        assertEquals(fits, window.hasRoom(bytes));
        if (fits) {
            int offsets = random.nextInt(1, 10);
            var batch = ByteBuffer.allocate(bytes)
                    .putLong(BatchFormat.BASE_OFFSET_AT, position)
                    .putInt(BatchFormat.LAST_OFFSET_DELTA_AT, offsets - 1);
            var request = window.add(batch).request();
            assertEquals(position, request.getExpectedBaseOffset());
            history.add(new Sent(request.getCorrelationId(), position, batch));
            position += offsets;
        }
    }

    private void deliver(Sent sent) {
        sent.answer = random.nextInt(4) > 0 ? Answer.APPENDED : Answer.values()[random.nextInt(2, 6)];
        Optional<Sent> failed = unacknowledged().stream().findFirst().filter(first -> first.answer != Answer.NONE);
        assertEquals(failed.map(Sent::failure), window.answered(sent.result()));
    }

    private void restart() {
        var open = unacknowledged();
        open.forEach(sent -> sent.answer = Answer.NONE);
        assertEquals(
                open.stream()
                        .map(sent -> new ImportWindow.InFlightBatch(sent.id, sent.offset, sent.bytes))
                        .toList(),
                window.restart());
    }
}
