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
            DELETED_TOPIC      | TRANSACTIONS RETAINING COMPACTED SWITCHED     | true  | undone
            DELETED_TOPIC      | QUEUE ARCHIVED RENAMED ABSENCE                | false | undone
            DELETED_RECORDS    | TRANSACTIONS RETAINING COMPACTED SWITCHED     | true  | undone
            PURGE_AND_DELETION | TRANSACTIONS QUEUE COMPACTED                  | true  | undone
            LOWERED_TIME       | TRANSACTIONS QUEUE ARCHIVED                   | true  | undone
            LOWERED_TIME       | COMPACTED SWITCHED                            | false | undone
            LOWERED_TIME       | RETAINING                                     | false | harmless
            LOWERED_SIZE       | TRANSACTIONS QUEUE COMPACTED ARCHIVED         | true  | undone
            SHORT_FROM_START   | TRANSACTIONS QUEUE COMPACTED                  | true  | undone
            SHORT_FROM_START   | ARCHIVED                                      | false | undone
            LIFTED_PROTECTION  | TRANSACTIONS COMPACTED                        | true  | undone
            LIFTED_PROTECTION  | RETAINING ARCHIVED                            | false | undone
            TIMES_IN_SECONDS   | QUEUE COMPACTED                               | false | undone
            TIMES_IN_SECONDS   | ARCHIVED                                      | false | undone
            TIMES_IN_SECONDS   | TRANSACTIONS                                  | false | undone
            TIMES_IN_SECONDS   | ARCHIVED                                      | true  | harmless
            SEEK               | TRANSACTIONS RETAINING COMPACTED              | true  | undone
            SEEK               | RETAINING ARCHIVED                            | false | undone
            FINISHED_JOBS      | TRANSACTIONS RETAINING COMPACTED              | true  | undone
            FINISHED_JOBS      | RETAINING ARCHIVED                            | false | undone
            DELETED_TOPIC      | TRANSACTIONS QUEUE COMPACTED SHORTAGE ARCHIVED | true  | undone
            DELETED_RECORDS    | TRANSACTIONS QUEUE COMPACTED SMALL_DISKS      | true  | undone
            DELETED_TOPIC      | TRANSACTIONS QUEUE COMPACTED SWITCHED ERASURE | true  | undone
            LOWERED_TIME       | ARCHIVED ERASURE                              | false | undone
            """)
    void nothingIsLostForGood(MistakePlan.Route route, String traits, boolean hasSafeDefaults, String outcome) {
        var story = Optional.of(System.out).filter(_ -> Boolean.getBoolean("weirlog.routes.story"));
        var run = SimRun.mistake(route + " " + traits, hasSafeDefaults, SEED, story);
        run.failure().ifPresent(cause -> {
            throw new AssertionError(cause.getMessage(), cause);
        });
        assertTrue(run.counts().containsKey("mistake " + outcome + ": " + route), run.counts()::toString);
    }
}
