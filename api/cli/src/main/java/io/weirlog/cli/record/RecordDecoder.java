package io.weirlog.cli.record;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.grpc.Status;
import io.weirlog.cli.schema.SchemaTexts;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.WeirlogException;
import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaEncoder;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import io.weirlog.server.text.Decoding;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaResponse;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.SchemaVersion;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/// Decodes keys and values by the schemas that they name. A parser is loaded with the first schema.
final class RecordDecoder {
    private static final int CACHE_BYTES_MAX = 64 << 20;
    private static final int ENTRY_BYTES = 2 << 10;
    /// An estimate of the heap that a parsed schema takes for each byte of its texts.
    private static final int PARSED_BYTES_PER_BYTE = 12;
    /// An import or a new right can end a miss.
    private static final long MISS_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int NOTES_MAX = 10;
    private static final int USES_MAX = 10_000;

    private final IntFunction<GetSchemaResponse> registry;
    private final Function<ListSchemaVersionsRequest, List<SchemaVersion>> versions;
    private final List<RecordPart> parts;
    private final boolean full;
    private final Consumer<String> notes;
    private final Set<String> noted = new HashSet<>();
    private final Cache<Integer, Lookup> lookups = CacheBuilder.newBuilder()
            .concurrencyLevel(1) // One segment lets a large schema use the whole bound.
            .maximumWeight(CACHE_BYTES_MAX)
            .weigher((Integer _, Lookup lookup) -> ENTRY_BYTES + (lookup instanceof Found found ? found.bytes() : 0))
            .build();
    private final Cache<Use, Boolean> uses = CacheBuilder.newBuilder()
            .maximumSize(USES_MAX)
            .expireAfterWrite(Duration.ofNanos(MISS_NANOS))
            .build();
    private long failures;

    private record Use(String subject, int id) {}

    private sealed interface Lookup {}

    private record Found(ParsedSchema schema, int bytes) implements Lookup {}

    private record Missed(String reason, long atNanos) implements Lookup {}

    /// @param full whether to show zero values and decimals too
    /// @param notes receives the first failure of each reason
    RecordDecoder(
            IntFunction<GetSchemaResponse> registry,
            Function<ListSchemaVersionsRequest, List<SchemaVersion>> versions,
            List<RecordPart> parts,
            boolean full,
            Consumer<String> notes) {
        this.versions = versions;
        this.registry = registry;
        this.parts = parts;
        this.full = full;
        this.notes = notes;
    }

    /// @throws WeirlogException if the registry is off or does not answer. A group then does not commit the record
    Decoding decode(ConsumerRecord record, RecordPart part) {
        var bytes = part == RecordPart.KEY ? record.key() : record.value();
        if (bytes == null || !parts.contains(part)) {
            return Decoding.NONE;
        }
        var decoding = decode(bytes);
        // A number's last three bytes may fit the schema that its first five name by chance.
        if (part == RecordPart.KEY
                && bytes.length == Long.BYTES
                && decoding instanceof Decoding.Done(var id, var _)
                && !uses.asMap().computeIfAbsent(new Use(record.topic() + "-key", id), this::exists)) {
            decoding =
                    new Decoding.Failed("it may be a number, because its schema is not in " + record.topic() + "-key");
        }
        if (decoding instanceof Decoding.Failed(var reason)) {
            failures++;
            if (noted.size() < NOTES_MAX && noted.add(part + reason)) {
                notes.accept("the %s at offset %d of %s stays raw: %s"
                        .formatted(part, record.offset(), record.partitionRef(), reason));
            }
        }
        return decoding;
    }

    Decoding decode(byte[] bytes) {
        if (bytes.length < SchemaEncoder.PREFIX_BYTES || bytes[0] != SchemaEncoder.MAGIC) {
            return new Decoding.Failed("it does not begin with byte 0 and a schema's id");
        }
        var payload = ByteBuffer.wrap(bytes).position(1);
        int id = payload.getInt();
        try {
            return switch (lookUp(id)) {
                case Found found -> new Decoding.Done(id, json(found.schema(), payload.slice()));
                case Missed missed -> new Decoding.Failed(missed.reason());
            };
        } catch (SchemaException e) {
            return new Decoding.Failed("it does not fit schema " + id + ": " + e.getMessage());
        }
    }

    /// Records outlive a soft deletion.
    private boolean exists(Use use) {
        var request =
                ListSchemaVersionsRequest.newBuilder().setSubject(use.subject()).setIncludeDeleted(true);
        try {
            return versions.apply(request.build()).stream().anyMatch(version -> version.getId() == use.id());
        } catch (WeirlogException e) {
            if (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA || e.code() == Status.Code.PERMISSION_DENIED) {
                return false;
            }
            throw e;
        }
    }

    private String json(ParsedSchema schema, ByteBuffer payload) throws SchemaException {
        return full
                ? schema.decodeInFull(payload, SchemaLimits.JSON_CHARS_MAX)
                : schema.decode(payload, SchemaLimits.JSON_CHARS_MAX);
    }

    private Lookup lookUp(int id) {
        var lookup = lookups.getIfPresent(id);
        if (lookup == null || (lookup instanceof Missed missed && System.nanoTime() - missed.atNanos() > MISS_NANOS)) {
            lookup = fetch(id);
            lookups.put(id, lookup);
        }
        return lookup;
    }

    private Lookup fetch(int id) {
        try {
            var found = registry.apply(id);
            return new Found(
                    SchemaTexts.parse(found.getSchema(), found.getDependenciesList()),
                    PARSED_BYTES_PER_BYTE * found.getSerializedSize());
        } catch (SchemaException e) {
            return new Missed("schema " + id + " cannot be parsed: " + e.getMessage(), System.nanoTime());
        } catch (WeirlogException e) {
            if (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA) {
                return new Missed(e.getMessage(), System.nanoTime());
            }
            if (e.code() == Status.Code.PERMISSION_DENIED) {
                return new Missed("schema " + id + " is hidden: " + e.getMessage(), System.nanoTime());
            }
            throw e;
        }
    }

    /// Reports the number of failures, if some had no note of their own.
    void summarize() {
        if (failures > noted.size()) {
            notes.accept(Quantities.number(failures) + " keys or values stayed raw; -o json gives the reason for each");
        }
    }
}
