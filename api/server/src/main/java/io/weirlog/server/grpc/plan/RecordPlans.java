package io.weirlog.server.grpc.plan;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.KeyHash;
import io.weirlog.schemas.MessagePosition;
import io.weirlog.schemas.SchemaEncoder;
import io.weirlog.schemas.SchemaException;
import io.weirlog.server.Uuids;
import io.weirlog.server.grpc.produce.ProducerApi;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.schema.SchemaCache;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaVersionRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaVersion;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/// Plans the append of one record: its partition, its schemas and its size.
public final class RecordPlans {
    static final List<Planner<?, ?>> ALL = List.of(new Planner<>(
            ProducerServiceGrpc.getAppendMethod(), (request, plan) -> new RecordPlans(request, plan).describe()));

    private static final int SHOWN_CHARS_MAX = 200;

    private final AppendRequest request;
    private final Draft<AppendResponse> plan;
    private final Services services;
    private final List<List<String>> rows = new ArrayList<>();

    public record Services(ProducerApi producer, SchemaCache schemas) {}

    private RecordPlans(AppendRequest request, Draft<AppendResponse> plan) {
        this.request = request;
        this.plan = plan;
        this.services = plan.broker().records();
    }

    private void describe() {
        if (request.getRecords().getRecordsCount() != 1) {
            throw ProblemException.invalid("a planned append has exactly one record in `records`");
        }
        var named = request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty();
        var topic = switch (plan.broker().topics().find(request.getTopic(), request.getTopicId(), named)) {
            case TopicLookup.Found.Nothing(var problem) -> throw new ProblemException(problem);
            case TopicLookup.Found.Topic(var found) -> found;
        };
        var resolved = request.toBuilder().setTopicId(Uuids.bytes(topic.id()));
        if (!request.hasProducer()) {
            // With a producer of its own, the record is stored once however often the confirmation is repeated.
            resolved.getProducerBuilder().setClientId(UUID.randomUUID().toString());
        }
        // The partition and the schemas stay open, so that a new plan follows the key and the subject.
        plan.pin(resolved.build());
        var record = resolved.getRecordsBuilder().getRecordsBuilder(0);
        if (record.hasKey()) {
            record.setKey(written("key", record.getKey(), plan.encoding().getKey(), record));
        }
        if (record.hasValue()) {
            record.setValue(written("value", record.getValue(), plan.encoding().getValue(), record));
        } else {
            plan.warn("The record is a tombstone: it has no value. Compaction removes the earlier records of its key.");
        }
        record.getHeadersList().forEach(one -> list("header " + one.getKey(), one.getValue(), one.getValue()));
        place(resolved, topic.partitions().size());
        var append = resolved.build();
        ProblemException.throwIfPresent(services.producer.check(append).join());
        plan.table("Record", List.of("Part", "Bytes", "Content"), rows);
        plan.carriedOutBy(() -> plan.call(ProducerServiceGrpc.getAppendMethod(), append));
        plan.reports(
                response -> "Written to partition " + response.getResults(0).getPartition() + ", offset "
                        + response.getResults(0).getAppended().getBaseOffset() + ".");
    }

    private void place(AppendRequest.Builder append, int partitions) {
        var record = append.getRecords().getRecords(0);
        if (record.hasKey()) {
            int own = KeyHash.partition(record.getKey().toByteArray(), partitions);
            if (!append.hasPartition()) {
                append.setPartition(own);
            } else if (append.getPartition() != own) {
                plan.warn("The key belongs to partition " + own + ". Readers get its records in order only there.");
            }
        } else if (!append.hasPartition()) {
            append.setPartition(Math.floorMod(append.getProducer().getClientId().hashCode(), partitions));
        }
        plan.say("All readers of " + append.getTopic() + " get this record, in partition " + append.getPartition()
                + ".");
    }

    /// Returns the bytes to store for a key or a value.
    private ByteString written(String part, ByteString given, boolean encodes, Record.Builder record) {
        var stored = (encodes ? latest(request.getTopic() + "-" + part) : Optional.<SchemaVersion>empty())
                .map(version -> encoded(part, given, version, record))
                .orElse(given);
        list(part, stored, given);
        return stored;
    }

    private Optional<SchemaVersion> latest(String subject) {
        if (!services.schemas.hasRegistry()) {
            return Optional.empty();
        }
        try {
            var wanted = GetSchemaVersionRequest.newBuilder().setSubject(subject);
            return Optional.of(plan.call(SchemaServiceGrpc.getGetSchemaVersionMethod(), wanted.build())
                    .getVersion());
        } catch (StatusRuntimeException e) {
            if (Problems.fromThrowable(e).getReason() == ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA) {
                plan.aside("There is no subject " + subject + ", so that part is stored as text.");
                return Optional.empty();
            }
            throw e;
        }
    }

    private ByteString encoded(String part, ByteString json, SchemaVersion version, Record.Builder record) {
        var name = "version " + version.getVersion() + " of " + version.getSubject();
        if (!json.isValidUtf8()) {
            throw ProblemException.invalid("the " + part + " is no text, so it cannot be encoded with " + name);
        }
        var schema = services.schemas.parsed(version.getId()).join();
        var wanted = part.equals("key")
                ? plan.encoding().getKeyMessage()
                : plan.encoding().getValueMessage();
        var messages = schema.positions().stream().map(MessagePosition::name).toList();
        var message = messages.contains(wanted)
                ? Optional.of(wanted)
                : messages.stream().findFirst();
        try {
            var encoded = new SchemaEncoder(version.getId(), schema, message, true).encode(json.toStringUtf8());
            plan.say("The " + part + " is encoded with " + name
                    + message.map(", as "::concat).orElse("") + ".");
            plan.restsOn(version.getId());
            encoded.doubts().values().forEach(doubt -> plan.warn("The " + part + " is doubtful: " + doubt + "."));
            // Readers prefer a schema that a header names to the one in the frame.
            var headers = record.getHeadersList().stream()
                    .filter(one -> !one.getKey().equals("__" + part + "_schema_id"))
                    .toList();
            record.clearHeaders().addAllHeaders(headers);
            return ByteString.copyFrom(encoded.bytes());
        } catch (SchemaException e) {
            throw ProblemException.invalid("the " + part + " does not fit " + name + ": " + e.getMessage());
        }
    }

    private void list(String part, ByteString stored, ByteString given) {
        var isText = given.isValidUtf8() && given.toStringUtf8().chars().allMatch(one -> one >= '\t');
        var content = isText ? Ascii.truncate(given.toStringUtf8(), SHOWN_CHARS_MAX, "…") : "(binary)";
        rows.add(List.of(part, Words.number(stored.size()), content));
    }
}
