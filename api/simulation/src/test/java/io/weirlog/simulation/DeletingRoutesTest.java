package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Walks the routes that delete records, in a simulated cluster without faults. The rows cover the table in
/// `docs/internals/invariants.md`, and [UndoOracle] judges each. `-Dweirlog.routes.story=true` prints all events.
@Tag("slow")
class DeletingRoutesTest {
    private static final long SEED = 1;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DELETED_TOPIC      | TRANSACTIONS RETAINING COMPACTED SWITCHED     | undone
            DELETED_TOPIC      | QUEUE ARCHIVED RENAMED ABSENCE                | undone
            DELETED_RECORDS    | TRANSACTIONS RETAINING COMPACTED SWITCHED     | undone
            PURGE_AND_DELETION | TRANSACTIONS QUEUE COMPACTED                  | undone
            LOWERED_TIME       | TRANSACTIONS QUEUE ARCHIVED                   | undone
            LOWERED_TIME       | COMPACTED SWITCHED                            | undone
            LOWERED_TIME       | RETAINING                                     | harmless
            LOWERED_SIZE       | TRANSACTIONS QUEUE COMPACTED ARCHIVED         | undone
            SHORT_FROM_START   | TRANSACTIONS QUEUE COMPACTED                  | undone
            SHORT_FROM_START   | ARCHIVED                                      | undone
            LIFTED_PROTECTION  | TRANSACTIONS COMPACTED                        | undone
            LIFTED_PROTECTION  | RETAINING ARCHIVED                            | undone
            TIMES_IN_SECONDS   | TRANSACTIONS                                  | harmless
            TIMES_IN_SECONDS   | ARCHIVED                                      | harmless
            SEEK               | TRANSACTIONS RETAINING COMPACTED              | undone
            SEEK               | RETAINING ARCHIVED                            | undone
            FINISHED_JOBS      | TRANSACTIONS RETAINING COMPACTED              | undone
            FINISHED_JOBS      | RETAINING ARCHIVED                            | undone
            DELETED_TOPIC      | TRANSACTIONS QUEUE COMPACTED SHORTAGE ARCHIVED | undone
            DELETED_RECORDS    | TRANSACTIONS QUEUE COMPACTED SMALL_DISKS      | undone
            DELETED_TOPIC      | TRANSACTIONS QUEUE COMPACTED SWITCHED ERASURE | undone
            LOWERED_TIME       | ARCHIVED ERASURE                              | undone
            """)
    void nothingIsLostForGood(MistakePlan.Route route, String traits, String outcome) {
        var story = Optional.of(System.out).filter(_ -> Boolean.getBoolean("weirlog.routes.story"));
        var run = SimRun.mistake(route + " " + traits, SEED, story);
        run.failure().ifPresent(cause -> {
            throw new AssertionError(cause.getMessage(), cause);
        });
        assertTrue(run.counts().containsKey("mistake " + outcome + ": " + route), run.counts()::toString);
    }
}
