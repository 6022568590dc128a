package io.weirlog.server.schema;

import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.internal.v1.SchemaWithSubjects;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.HeapCache;
import io.weirlog.schemas.Meaning;
import io.weirlog.schemas.SchemaLimits;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.GetSchemaResponse;
import io.weirlog.v1.SchemaError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// Searches stored schemas by their meaning (ADR 88). An id never names another schema (S1), so its meaning is cached
/// without confirmation. Thread-safe.
///
/// A search has the steps of one comparison. A cached schema costs as many as any other, so that all brokers stop at
/// the same one.
final class MeaningSearch {
    /// The steps for asking the coordinator for a schema.
    private static final int SCHEMA_STEPS = 250;

    private static final int BYTES_PER_STEP = 8;
    private static final int ENTRY_BYTES = 448;
    /// Each answer of the coordinator waits for a proof of its leadership, so schemas are fetched in pages.
    private static final int PAGE_IDS_MAX = 200;

    private final SchemaWork work;
    private final Source source;
    private final HeapAccount account;
    private final long bytesMax;
    /// [#clear] replaces the cache, so that a fetch from before it fills only the old one.
    private volatile HeapCache<Integer, Entry> entries;

    /// @param meaning empty if the parser refuses the schema
    private record Entry(Optional<Meaning> meaning, int steps) {}

    /// @param isComplete false if the steps ran out before the last id
    record Result<T>(Optional<T> found, boolean isComplete) {}

    interface Source {
        /// Blocks, and returns a schema with its dependencies, and any number of the further ones.
        SchemaWithSubjects fetch(int id, List<Integer> furtherIds);
    }

    MeaningSearch(HeapAccount account, SchemaWork work, Source source, long bytesMax) {
        this.work = work;
        this.source = source;
        this.account = account;
        this.bytesMax = bytesMax;
        entries = newCache(account, bytesMax);
    }

    private static HeapCache<Integer, Entry> newCache(HeapAccount account, long bytesMax) {
        return new HeapCache<>(account, bytesMax, (_, _) -> ENTRY_BYTES);
    }

    /// Returns the first answer that `accept` gives for a matching schema. Must run within a task of [SchemaWork].
    <T> Result<T> first(
            List<Integer> ids,
            Predicate<Meaning> wanted,
            Function<GetSchemaResponse, Optional<T>> accept,
            long deadlineNanos) {
        long steps = 0;
        // A page from before a loss must fill only the cache of that time.
        var cache = entries;
        var page = new HashMap<Integer, GetSchemaResponse>();
        for (int i = 0; i < ids.size(); i++) {
            int id = ids.get(i);
            if (steps >= SchemaLimits.COMPARISON_STEPS_MAX) {
                return new Result<>(Optional.empty(), false);
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new ProblemException(SchemaProblems.timedOut(
                        "the search among %d versions took too long: try again".formatted(ids.size())));
            }
            try {
                var entry = entry(cache, page, id, ids.subList(i + 1, Math.min(ids.size(), i + PAGE_IDS_MAX)));
                steps += entry.steps();
                var found = entry.meaning()
                        .filter(wanted)
                        .flatMap(_ -> accept.apply(source.fetch(id, List.of()).getSchema()));
                if (found.isPresent()) {
                    return new Result<>(found, true);
                }
            } catch (ProblemException e) {
                // The version may have been deleted since it was listed.
                if (!SchemaProblems.is(e, SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND)) {
                    throw e;
                }
                steps += SCHEMA_STEPS;
            }
        }
        return new Result<>(Optional.empty(), true);
    }

    /// @param page the schemas that this search has fetched last; replaced if it lacks the id
    private Entry entry(
            HeapCache<Integer, Entry> cache, Map<Integer, GetSchemaResponse> page, int id, List<Integer> next) {
        var entry = cache.getIfPresent(id);
        if (entry == null) {
            var schema = page.get(id);
            if (schema == null) {
                var fetched = source.fetch(
                        id,
                        next.stream()
                                .filter(one -> cache.getIfPresent(one) == null)
                                .toList());
                page.clear();
                fetched.getFurtherList().forEach(further -> page.put(further.getId(), further));
                schema = fetched.getSchema();
            }
            entry = new Entry(meaning(schema), SCHEMA_STEPS + schema.getSerializedSize() / BYTES_PER_STEP);
            cache.put(id, entry);
        }
        return entry;
    }

    private Optional<Meaning> meaning(GetSchemaResponse schema) {
        try {
            return Optional.of(work.meaning(work.parse(schema.getSchema(), schema.getDependenciesList())));
        } catch (SchemaRefusal _) {
            return Optional.empty();
        }
    }

    synchronized void clear() {
        var old = entries;
        entries = newCache(account, bytesMax);
        old.close();
    }
}
