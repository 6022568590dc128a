package io.weirlog.server.schema;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.internal.v1.SchemaWithSubjects;
import io.weirlog.memory.HeapAccount;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.schema.MeaningSearch.Result;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaResponse;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaDependency;
import io.weirlog.v1.SchemaType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Counts the schemas that a search fetches, each of which it parses once. Version N has the id N.
class MeaningSearchTest {
    private static final Result<Integer> MISS = new Result<>(Optional.empty(), true);
    private static final Result<Integer> CUT_SHORT = new Result<>(Optional.empty(), false);

    private final SchemaWork work = new SchemaWork(true, Runnable::run);
    private Duration patience = Duration.ofHours(1);
    /// By default the coordinator sends no pages, like that of an older release.
    private int furtherMax;

    private int fetches;
    private long fetchedBytes;

    private static SchemaDefinition schema(int number) {
        return SchemaDefinition.newBuilder()
                .setType(SchemaType.SCHEMA_TYPE_AVRO)
                .setText("{\"type\":\"fixed\",\"name\":\"F\",\"size\":" + number + "}")
                .build();
    }

    /// Returns a version whose reference has so many bytes.
    private static GetSchemaResponse.Builder version(int id, int bytes) {
        var reference = SchemaDependency.newBuilder().setText("\"int\"" + " ".repeat(bytes));
        return GetSchemaResponse.newBuilder().setSchema(schema(id)).addDependencies(reference);
    }

    private MeaningSearch search(IntFunction<GetSchemaResponse.Builder> versions) {
        MeaningSearch.Source source = (id, further) -> {
            var page =
                    SchemaWithSubjects.newBuilder().setSchema(versions.apply(id).setId(id));
            further.stream()
                    .limit(furtherMax)
                    .forEach(next -> page.addFurther(versions.apply(next).setId(next)));
            fetches++;
            fetchedBytes += page.build().getSerializedSize();
            return page.build();
        };
        return new MeaningSearch(HeapAccount.unlimited(), work, source, 2 << 20);
    }

    private Result<Integer> lookUp(MeaningSearch search, int versions, int wanted) {
        return search.first(
                IntStream.rangeClosed(1, versions).boxed().toList().reversed(),
                work.matcher(work.parse(schema(wanted), List.of()), false),
                found -> Optional.of(found.getId()),
                System.nanoTime() + patience.toNanos());
    }

    @Test
    void aMissAmongAThousandVersionsParsesEachOnceAndThenNone() {
        var search = search(id -> version(id, 5_000));
        assertEquals(MISS, lookUp(search, 1_000, 0));
        assertEquals(1_000, fetches);
        assertEquals(MISS, lookUp(search, 1_000, 1_001));
        assertEquals(1_000, fetches);
        assertEquals(Optional.of(1), lookUp(search, 1_000, 1).found());
        assertEquals(1_001, fetches);
    }

    @Test
    void aColdSearchFetchesPagesAndEndsWhereItWouldWithout() {
        furtherMax = 99;
        var search = search(id -> version(id, 5_000));
        assertEquals(Optional.of(1), lookUp(search, 1_000, 1).found());
        assertEquals(10 + 1, fetches);
        var large = search(id -> version(id, 100_000));
        furtherMax = 2;
        assertEquals(CUT_SHORT, lookUp(large, 1_000, 921));
        assertEquals(Optional.of(922), lookUp(large, 1_000, 922).found());
    }

    @Test
    void largeVersionsEndTheSearchAtTheSamePlaceWithAndWithoutACache() {
        var search = search(id -> version(id, 500_000));
        assertEquals(CUT_SHORT, lookUp(search, 1_000, 0));
        assertEquals(16, fetches);
        assertEquals(8, fetchedBytes / 1_000_000);
        assertEquals(CUT_SHORT, lookUp(search, 1_000, 984));
        assertEquals(16, fetches);
        assertEquals(Optional.of(985), lookUp(search, 1_000, 985).found());
    }

    @Test
    void smallVersionsCostStepsToo() {
        assertEquals(CUT_SHORT, lookUp(search(id -> version(id, 0)), 10_000, 0));
        assertTrue(fetches > 3_800 && fetches <= 4_000, fetches + " fetches");
    }

    @Test
    void deletedAndUnparsableVersionsAreSkipped() {
        var search = search(id -> switch (id) {
            case 3 ->
                throw new ProblemException(
                        SchemaProblems.of(new SchemaRefusal(SchemaRefusal.Reason.SCHEMA_NOT_FOUND, "deleted")));
            case 2 -> version(id, 0).setSchema(schema(-1));
            default -> version(id, 0);
        });
        assertEquals(Optional.of(1), lookUp(search, 3, 1).found());
    }

    @Test
    void aMeaningThatWasFetchedBeforeALossIsNotKept() {
        var search = new AtomicReference<MeaningSearch>();
        search.set(search(id -> {
            if (fetches > 0) {
                return version(id, 0).setSchema(schema(7));
            }
            requireNonNull(search.get()).clear();
            return version(id, 0);
        }));
        assertEquals(MISS, lookUp(requireNonNull(search.get()), 1, 7));
        assertEquals(Optional.of(1), lookUp(requireNonNull(search.get()), 1, 7).found());
    }

    @Test
    void aLateSearchFailsInsteadOfMissing() {
        patience = Duration.ofSeconds(-1);
        var late = assertThrows(ProblemException.class, () -> lookUp(search(id -> version(id, 0)), 1, 1));
        assertEquals(ErrorReason.ERROR_REASON_TIMED_OUT, late.problem().getReason());
        assertEquals(0, fetches);
    }
}
