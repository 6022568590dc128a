package io.weirlog.server.schema;

import io.weirlog.internal.v1.SchemaWithSubjects;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.HeapCache;
import io.weirlog.schemas.ParsedSchema;
import io.weirlog.server.partition.SchemaGate;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.GetSchemaResponse;
import io.weirlog.v1.SchemaError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// This broker's knowledge of schemas by id. An id never names another schema (S1), so only a deletion makes an entry
/// wrong. Entries are therefore confirmed once a minute, and stay in use while the coordinator cannot be reached. No
/// absence is cached (S2).
///
/// The methods check no rights and never block. Their futures are complete on a hit, and fail with a
/// [ProblemException]. Thread-safe.
public final class SchemaCache {
    private static final long FRESH_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long CONFIRM_MILLIS = 1_000;
    private static final int ENTRY_BYTES = 512;
    /// An estimate of the heap that a parsed schema takes for each byte of its texts.
    private static final int PARSED_BYTES_PER_BYTE = 12;

    private final SchemaCalls calls;
    private final SchemaWork work;
    private final HeapCache<Integer, Entry> schemas;
    private final HeapCache<Integer, Parsed> parsed;
    private final MeaningSearch meanings;
    private final SubjectIds subjects;

    /// @param schema has its dependencies
    /// @param subjects some of those that have the id
    public record Known(GetSchemaResponse schema, List<String> subjects) {}

    private record Entry(Known known, Confirmation confirmation) {}

    /// @param source tells a hit from a lost schema of the same id, whose task ended after [#clear]
    private record Parsed(GetSchemaResponse source, ParsedSchema schema, int bytes) {}

    private static final class Confirmation {
        private final AtomicLong atNanos = new AtomicLong(System.nanoTime());

        /// Returns true to one caller a minute, which then asks the coordinator.
        boolean claim() {
            long at = atNanos.get();
            long now = System.nanoTime();
            return now - at > FRESH_NANOS && atNanos.compareAndSet(at, now);
        }
    }

    public SchemaCache(HeapAccount account, SchemaCalls calls, SchemaWork work, long bytesMax) {
        this.calls = calls;
        this.work = work;
        schemas = new HeapCache<>(
                account,
                bytesMax * 7 / 16,
                (_, entry) -> ENTRY_BYTES
                        + entry.known().schema().getSerializedSize()
                        + entry.known().subjects().stream()
                                .mapToInt(subject -> 64 + subject.length())
                                .sum());
        parsed = new HeapCache<>(account, bytesMax * 3 / 8, (_, entry) -> entry.bytes());
        meanings = new MeaningSearch(account, work, this::uncached, bytesMax / 16);
        subjects = new SubjectIds(account, this::idsOf, bytesMax / 8, System::nanoTime);
    }

    /// Returns whether this broker serves the registry.
    public boolean isOn() {
        return work.isOn();
    }

    /// Returns whether this broker serves the registry, or knows that another one has served it.
    public boolean hasRegistry() {
        return isOn() || calls.knowsTopic();
    }

    /// Returns whether [#get] would find the schema in the cache.
    public boolean has(int id) {
        return schemas.getIfPresent(id) != null;
    }

    /// Fails with `SCHEMA_NOT_FOUND` if no schema has the id.
    public CompletableFuture<Known> get(int id) {
        var entry = schemas.getIfPresent(id);
        var request = GetSchemaRequest.newBuilder().setId(id);
        if (entry == null) {
            return fetch(request, SchemaCalls.SEARCH_MILLIS);
        }
        if (!entry.confirmation().claim()) {
            return CompletableFuture.completedFuture(entry.known());
        }
        return fetch(request, CONFIRM_MILLIS).exceptionallyCompose(failure -> {
            if (!SchemaProblems.is(failure, SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND)) {
                return CompletableFuture.completedFuture(entry.known());
            }
            schemas.invalidate(id);
            return CompletableFuture.failedFuture(failure);
        });
    }

    /// Returns the id of the schema that a request names. Only a GUID needs the coordinator.
    public CompletableFuture<Integer> id(GetSchemaRequest wanted) {
        return wanted.hasId()
                ? CompletableFuture.completedFuture(wanted.getId())
                : fetch(wanted.toBuilder(), SchemaCalls.SEARCH_MILLIS)
                        .thenApply(known -> known.schema().getId());
    }

    /// Always asks the coordinator.
    CompletableFuture<Known> fetch(GetSchemaRequest.Builder request, long waitMillisMax) {
        return calls.ask(call -> call.setGet(request.setIncludeDependencies(true)), waitMillisMax)
                .thenApply(answer -> {
                    var known = new Known(
                            answer.getSchema().getSchema(), answer.getSchema().getSubjectsList());
                    schemas.put(known.schema().getId(), new Entry(known, new Confirmation()));
                    return known;
                });
    }

    /// Returns the schema with which records of that id are decoded. Fails as [#get] does, and with `UNSUPPORTED` if
    /// the registry is off on this broker.
    public CompletableFuture<ParsedSchema> parsed(int id) {
        if (!work.isOn()) {
            return ProblemException.failed(SchemaProblems.off());
        }
        return get(id).thenCompose(known -> {
            var hit = parsed.getIfPresent(id);
            return hit != null && hit.source().equals(known.schema())
                    ? CompletableFuture.completedFuture(hit.schema())
                    : work.submit(known.schema().getSerializedSize(), () -> parse(known.schema()));
        });
    }

    /// Must run within a task of [SchemaWork].
    ParsedSchema parse(GetSchemaResponse schema) {
        var entry = parsed.getIfPresent(schema.getId());
        if (entry == null || !entry.source().equals(schema)) {
            entry = new Parsed(
                    schema,
                    work.parse(schema.getSchema(), schema.getDependenciesList()),
                    4 * ENTRY_BYTES + PARSED_BYTES_PER_BYTE * schema.getSerializedSize());
            parsed.put(schema.getId(), entry);
        }
        return entry.schema();
    }

    MeaningSearch meanings() {
        return meanings;
    }

    /// A search reads many schemas once, which must not displace those that records name.
    private SchemaWithSubjects uncached(int id, List<Integer> furtherIds) {
        var request = GetSchemaRequest.newBuilder().setId(id).setIncludeDependencies(true);
        return calls.await(call -> call.setGet(request).addAllFurtherIds(furtherIds))
                .getSchema();
    }

    /// Returns the ids by subject. They need no parser, so they also work where the registry is off.
    public SchemaGate.Registry subjects() {
        return subjects;
    }

    /// Creates no topic: a cluster without one has no ids.
    private CompletableFuture<List<Integer>> idsOf(String subject) {
        return calls.hasTopic()
                .thenCompose(exists -> exists
                        ? calls.ask(call -> call.setIdsOf(subject))
                                .thenApply(answer -> answer.getIds().getIdsList())
                        : CompletableFuture.completedFuture(List.<Integer>of()));
    }

    /// Drops all entries, because the registry may have lost some of them.
    void clear() {
        schemas.invalidateAll();
        parsed.invalidateAll();
        meanings.clear();
        subjects.forgetAll();
    }

    /// Lets a deletion show at once on the broker that made it.
    void deleted(String subject) {
        subjects.forget(subject);
        schemas.invalidateIf(entry -> entry.known().subjects().contains(subject)
                || entry.known().subjects().size() == SchemaReads.SUBJECTS_MAX);
    }
}
