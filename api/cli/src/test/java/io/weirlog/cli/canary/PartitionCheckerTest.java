package io.weirlog.cli.canary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.canary.Failure.Cause;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionCheckerTest {
    private final PartitionChecker checker = new PartitionChecker(0);

    /// The events: `s` sends, `aN@O` acknowledges record N at offset O, `rN@O` reads it, `x@O` reads a foreign record,
    /// `uN` and `nN` fail with `UNKNOWN` and `NOT_APPENDED`, `p` begins a pass, and `d@O` finds the log's start.
    /// `e` begins an end check and `z@O` answers it, `t@O` truncates, `k@O` skips to O, and `c` meets damage.
    private void play(String history) {
        for (var event : history.split(" ", -1)) {
            var parts = (event.substring(1) + "@").split("@", -1);
            long number = Long.parseLong("0" + parts[0]);
            long offset = Long.parseLong("0" + parts[1]);
            switch (event.charAt(0)) {
                case 's' -> checker.send(0, 0);
                case 'a' -> checker.acknowledged(number, OptionalLong.of(offset));
                case 'r' -> checker.read(offset, OptionalLong.of(number));
                case 'x' -> checker.read(offset, OptionalLong.empty());
                case 'u' -> checker.failed(number, true);
                case 'n' -> checker.failed(number, false);
                case 'p' -> checker.beginPass();
                case 'd' -> checker.logStartsAt(offset);
                case 'e' -> checker.beginEndCheck();
                case 'z' -> checker.logEndsAt(offset);
                case 't' -> checker.truncatedTo(offset);
                case 'k' -> checker.readerIsAt(offset);
                case 'c' -> checker.damaged();
                default -> throw new AssertionError(event);
            }
        }
    }

    private String anomalies() {
        return checker.takeAnomalies().stream()
                .map(Failure::cause)
                .map(Cause::label)
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            two passes among foreign records, s a0@5 p r0@5 x@6 s a1@7 r1@7 p r0@5 x@6 r1@7, ''
            a read before its answer,         s a0@0 p r0@0 s r1@1 a1@1,                     ''
            failed writes never appear,       s u0 s n1 s a2@0 p r2@0,                       ''
            an unknown write appears late,    s u0 s a1@0 p r1@0 r0@1,                       ''
            older records expire,             s a0@5 d@5 p r0@5,                             ''
            a gap,                            s a0@0 s a1@1 p r1@1 p r1@1,                   lost
            a gap before its answer,          s a0@0 p r0@0 s x@2 a1@1 p r0@0 x@2,           lost
            replaced after the read,          s a0@0 p r0@0 p x@0,                           lost
            an unknown write is taken back,   s a0@0 p r0@0 s u1 r1@1 p r0@0 x@1,            lost
            the log goes back,                s a0@7 s a1@8 p r0@7 r1@8 s a2@0 p r2@0,       lost lost
            one offset for two,               s s a0@0 a1@0 p r1@0,                          lost
            deleted,                          s a0@0 s a1@1 d@1 p r1@1,                      lost
            the end is lost unread,           s a0@0 p r0@0 s a1@1 e z@1 e z@1,              lost
            the whole log is lost,            s a0@7 s a1@8 p r0@7 r1@8 e z@0,               lost lost
            a write overtakes an end check,   s a0@0 s a1@1 e s a2@1 z@1 p r0@0 r2@1,        lost
            a write overtakes a truncation,   s a0@0 s a1@1 p r0@0 r1@1 s a2@1 t@1 p r0@0 r2@1, lost
            truncated under the reader,       s a0@0 s a1@1 p r0@0 r1@1 t@1 e z@1,           lost
            the last record is skipped,       s a0@0 s a1@1 p r0@0 k@1 k@2,                  lost
            a reader without a start yet,     s a0@5 p k@0 r0@5 k@6,                         ''
            damaged,                          s a0@0 s a1@1 s a2@2 p r0@0 c p r2@2,          lost
            a foreign record is damaged,      s a0@0 s a1@2 p r0@0 c p r1@2,                 lost
            stored twice,                     s a0@0 p r0@0 r0@1 p r0@0 r0@1,                duplicated
            delivered twice,                  s a0@0 p r0@0 r0@0,                            duplicated
            swapped,                          s s a0@1 a1@0 p r1@0 r0@1,                     reordered
            swapped before the answer,        s s a1@0 p r1@0 r0@1 a0@1,                     reordered
            refused and then read,            s a0@0 p r0@0 s n1 r1@1,                       phantom
            read and then refused,            s a0@0 p r0@0 s r1@1 n1,                       phantom
            """)
    void namesEachAnomalyOnce(String name, String history, String expected) {
        play(history);
        assertEquals(expected, anomalies(), name);
        assertTrue(checker.isSettled());
    }

    @ParameterizedTest
    @ValueSource(strings = {"s", "s a0@0 p", "s r0@0", "s a0@0 p r0@0 p", "s x@0 a0@0"})
    void anOpenWriteOrPassIsNotSettled(String history) {
        play(history);
        assertFalse(checker.isSettled());
    }

    @Test
    void memoryIsBoundedAndALongOutageHidesNoLoss() {
        for (int i = 0; i < 5_000; i++) {
            play("s a" + i + "@" + i + " r" + i + "@" + i);
        }
        for (int i = 5_000; i < 10_000; i++) {
            play("s u" + i);
        }
        assertEquals(2 * PartitionChecker.REMEMBERED_MAX, checker.remembered());
        assertTrue(checker.hasRoom());
        play("s a10000@4999");
        assertEquals("lost", anomalies());
    }

    @Test
    void writesPauseBeforeUnreadRecordsAreForgotten() {
        for (int i = 0; i < 5_000 && checker.hasRoom(); i++) {
            play("s a" + i + "@" + i);
        }
        assertEquals(OptionalLong.of(0), checker.beginPass());
    }

    @Test
    void anAnswerBehindTheReaderAsksForOneNewPass() {
        play("s a0@0 p r0@0 s x@1");
        assertFalse(checker.hasMissedRecord());
        play("a1@1");
        assertTrue(checker.hasMissedRecord());
        play("p");
        assertFalse(checker.hasMissedRecord());
        play("r0@0 x@1");
        assertEquals("lost", anomalies());
    }

    @Test
    void retentionIsNoLoss() {
        play("s a0@0 p r0@0");
        checker.expire(0, 1);
        play("d@1");
        assertEquals(OptionalLong.empty(), checker.beginPass());
        assertEquals("", anomalies());
    }
}
