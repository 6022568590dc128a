package io.weirlog.server.schema;

import io.weirlog.coordinator.schemas.SchemaMachine;
import io.weirlog.coordinator.schemas.SchemaMerge;
import io.weirlog.coordinator.schemas.SchemaRecord;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.SchemaEntryRecord;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The copies of the registry in one backup. Every method blocks.
///
/// A *series* is the work of one coordinator. Its part 0 has the whole registry, and each later part has the changes
/// since the one before. Integers are big-endian:
///
/// ```
/// <backup>/schemas/<number of the series, 10 digits>-<random>-<part, 3 digits>
/// magic "WLSC" | version i32 = 1 | CRC32C of the body, i32 | body: gzip of SchemaEntryRecords, each after its length
/// ```
public record SchemaCopies(ObjectStore store, String backup) {
    /// Twice the highest `schemas.max.bytes`. An entry counts against that limit with more than its encoded size.
    static final int BYTES_MAX = 1 << 30;

    private static final Logger LOG = LoggerFactory.getLogger(SchemaCopies.class);
    private static final Pattern FORM = Pattern.compile(".*/\\d{10}-[0-9a-f]{8}-\\d{3}");
    private static final int MAGIC = 0x574c5343;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 12;

    /// @param damage why the newest series could not be read to its end
    /// @param leftOut the lost ids of older series whose references are gone or name other schemas now
    record Loaded(SchemaMachine registry, Optional<String> damage, List<Integer> leftOut) {}

    /// Returns the keys of all objects, oldest first.
    public NavigableSet<String> keys() throws IOException {
        var keys = new TreeSet<String>();
        store.forEachPage(
                backup + "/schemas/",
                page -> page.objects().stream()
                        .map(ObjectStore.Entry::key)
                        .filter(FORM.asMatchPredicate())
                        .forEach(keys::add));
        return keys;
    }

    /// Returns the first key of a series that follows these keys.
    String firstKeyAfter(NavigableSet<String> keys, int random) {
        long number = keys.isEmpty() ? 1 : number(keys.last()) + 1;
        return String.format(Locale.ROOT, "%s/schemas/%010d-%08x-000", backup, number, random);
    }

    private static long number(String key) {
        int start = key.lastIndexOf('/') + 1;
        return Long.parseLong(key, start, key.indexOf('-', start), 10);
    }

    static int part(String key) {
        return Integer.parseInt(key.substring(key.lastIndexOf('-') + 1));
    }

    static String withPart(String key, int part) {
        return key.substring(0, key.lastIndexOf('-')) + String.format(Locale.ROOT, "-%03d", part);
    }

    /// Returns the keys of a series up to this one.
    public static List<String> partsUpTo(String key) {
        return IntStream.rangeClosed(0, part(key))
                .mapToObj(part -> withPart(key, part))
                .toList();
    }

    /// Returns the last key of each series, the newest first.
    private static List<String> series(NavigableSet<String> keys) {
        var ends = new ArrayList<String>();
        for (var key : keys.reversed()) {
            if (ends.isEmpty() || !withPart(key, 0).equals(withPart(ends.getLast(), 0))) {
                ends.add(key);
            }
        }
        return ends;
    }

    void put(String key, List<SchemaEntryRecord> entries) throws IOException {
        store.put(key, ObjectStore.Body.of(encode(entries)));
    }

    private static byte[] encode(List<SchemaEntryRecord> entries) throws IOException {
        var out = new ByteArrayOutputStream();
        out.writeBytes(new byte[HEADER_BYTES]);
        try (var body = new BufferedOutputStream(new GZIPOutputStream(out))) {
            for (var entry : entries) {
                entry.writeDelimitedTo(body);
                if (out.size() > BYTES_MAX - (1 << 20)) {
                    throw new IOException("the copy of the schema registry would exceed " + BYTES_MAX + " bytes");
                }
            }
        }
        var bytes = out.toByteArray();
        ByteBuffer.wrap(bytes).putInt(MAGIC).putInt(VERSION).putInt(crc(bytes));
        return bytes;
    }

    private static int crc(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
        return (int) crc.getValue();
    }

    /// Reads one object, and returns its problem if it is missing or damaged.
    public Optional<String> check(String key) throws IOException {
        return read(key, _ -> {});
    }

    private Optional<String> read(String key, Consumer<SchemaRecord> sink) throws IOException {
        byte[] bytes;
        try {
            bytes = store.readAll(key, BYTES_MAX);
        } catch (StoreException e) {
            if (!Loss.isCause(e)) {
                throw e;
            }
            return Optional.of(missing(key));
        }
        var in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES
                || in.getInt() != MAGIC
                || in.getInt() != VERSION
                || in.getInt() != crc(bytes)) {
            return Optional.of("the object " + key + " of the schema registry is damaged");
        }
        try (var body = new BufferedInputStream(
                new GZIPInputStream(new ByteArrayInputStream(bytes, HEADER_BYTES, in.remaining())))) {
            for (var entry = SchemaEntryRecord.parseDelimitedFrom(body);
                    entry != null;
                    entry = SchemaEntryRecord.parseDelimitedFrom(body)) {
                sink.accept(SchemaRecordCodec.decode(entry));
            }
        }
        return Optional.empty();
    }

    public static String missing(String key) {
        return "the object " + key + " of the schema registry is missing";
    }

    /// Reads a series up to `last`, or up to its first lost object, whose problem it returns.
    private Optional<String> readUpTo(String last, Consumer<SchemaRecord> sink) throws IOException {
        for (var key : partsUpTo(last)) {
            var problem = read(key, sink);
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    /// Returns the newest state that these objects have. Older series add the ids that their successors have lost,
    /// and the lost returns of permanently deleted schemas.
    ///
    /// @param bytesMax the limit on the state, of which the heap holds two at a time
    Loaded load(NavigableSet<String> keys, long bytesMax) throws IOException {
        var registry = new SchemaMachine(bytesMax);
        var damage = Optional.<String>empty();
        var conflicts = new TreeMap<Integer, SchemaRecord.Id>();
        boolean hasState = false;
        for (var last : series(keys)) {
            if (hasState && !addsIds(last, registry)) {
                continue;
            }
            var copy = hasState ? new SchemaMachine(bytesMax) : registry;
            var problem = readUpTo(last, record -> {
                copy.replay(record);
                if (copy.bytes() > 2 * bytesMax) {
                    throw ProblemException.invalid(
                            "the backup's schemas exceed the limit of " + bytesMax + " bytes: raise schemas.max.bytes");
                }
            });
            damage = last.equals(keys.last()) ? problem : damage;
            if (hasState) {
                var plan = registry.merge(copy, new SchemaMerge.Options(false, false, true, 0));
                plan.parts().forEach(part -> part.forEach(registry::replay));
                var ids = Set.copyOf(plan.conflicts());
                copy.snapshot().forEach(idsInto(conflicts, id -> ids.contains(id.id())));
            }
            hasState = registry.bytes() > 0;
        }
        return new Loaded(registry, damage, numbers(conflicts, registry::lacks));
    }

    /// Returns whether a series has ids that the registry lacks, and raises the registry's next id to that of the
    /// series.
    /// A folder may have hundreds of series, and this costs a fraction of a merge.
    private boolean addsIds(String last, SchemaMachine registry) throws IOException {
        var adds = new AtomicBoolean();
        var _ = readUpTo(last, record -> {
            if (record instanceof SchemaRecord.Counter) {
                registry.replay(record);
            } else if (record instanceof SchemaRecord.Id id && registry.lacks(id)) {
                adds.set(true);
            }
        });
        return adds.get();
    }

    /// Returns whether a series is older than that of this key.
    public boolean hasSeriesBefore(String key) throws IOException {
        var keys = keys();
        return !keys.isEmpty() && number(keys.first()) < number(key);
    }

    /// Deletes the series before that of this key. A series stays if it has an id that was unknown at this key, because
    /// archived records may name that id (S6), and a restore to a point in time reads no later object.
    /// A series also stays if it has a later generation of an id that was permanently deleted at this key.
    /// Even a lost deletion counts, because it keeps an older series from bringing the schema back.
    public void deleteBefore(String key) throws IOException {
        var keys = keys();
        var known = new KnownIds();
        if (!keys.contains(key) || readUpTo(key, known).isPresent()) {
            return;
        }
        var lost = new TreeMap<Integer, SchemaRecord.Id>();
        for (var last :
                series(keys).stream().filter(one -> number(one) < number(key)).toList()) {
            var ids = new TreeMap<Integer, SchemaRecord.Id>();
            var _ = readUpTo(last, idsInto(ids, known::lacks));
            if (ids.isEmpty()) {
                for (var part : partsUpTo(last).reversed()) {
                    store.delete(part);
                }
            }
            ids.values().forEach(idsInto(lost, _ -> true));
        }
        var present = new KnownIds();
        if (!lost.isEmpty()) {
            var _ = readUpTo(keys.last(), present);
        }
        int count = numbers(lost, present::lacks).size();
        if (count > 0) {
            LOG.warn(
                    "the registry has lost {} schemas that the archive still has: run `weirlog archive restore __schemas`",
                    count);
        }
    }

    /// Collects the highest generation of each id, without its text. More could fill the heap.
    private static Consumer<SchemaRecord> idsInto(
            Map<Integer, SchemaRecord.Id> ids, Predicate<SchemaRecord.Id> filter) {
        return record -> {
            if (record instanceof SchemaRecord.Id id && filter.test(id)) {
                var bare = new SchemaRecord.Id(id.id(), id.fingerprint(), Optional.empty(), id.generation());
                ids.merge(id.id(), bare, (one, other) -> one.generation() > other.generation() ? one : other);
            }
        };
    }

    private static List<Integer> numbers(Map<Integer, SchemaRecord.Id> ids, Predicate<SchemaRecord.Id> filter) {
        return ids.values().stream().filter(filter).map(SchemaRecord.Id::id).toList();
    }
}
