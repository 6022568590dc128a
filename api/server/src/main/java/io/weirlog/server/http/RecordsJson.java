package io.weirlog.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.Units;
import io.weirlog.v1.Acks;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.Appended;
import io.weirlog.v1.Compression;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Header;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import java.time.DateTimeException;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Converts records and append results to and from JSON.
///
/// Valid UTF-8 becomes a JSON string, other bytes become `{"base64": "…"}`, and an absent key or value is null. The
/// output is valid input, here and for `weirlog produce`. So is the output of `weirlog consume -o json`, which puts
/// bytes in `value_base64`.
final class RecordsJson {
    static final java.time.Duration TIMEOUT_MAX = java.time.Duration.ofSeconds(30);

    private static final Set<String> REQUEST_FIELDS =
            ordered("records", "partition", "acks", "timeout", "compression", "expected_base_offset", "producer");
    /// The topic, partition and offset of a record that was read earlier are accepted and ignored.
    private static final Set<String> RECORD_FIELDS = ordered(
            "key", "value", "headers", "timestamp", "key_base64", "value_base64", "topic", "partition", "offset");
    private static final Set<String> HEADER_FIELDS = ordered("key", "value", "value_base64");
    private static final Set<String> PRODUCER_FIELDS = ordered("client_id", "base_sequence");
    private static final String BASE64 = "base64";

    private RecordsJson() {}

    static Set<String> ordered(String... names) {
        return new LinkedHashSet<>(List.of(names));
    }

    static AppendRequest request(String topic, JsonElement body) throws HttpRefusal {
        var fields = JsonFields.of(body, "the request", REQUEST_FIELDS);
        var request = AppendRequest.newBuilder().setTopic(topic).setRecords(records(fields));
        fields.integer("partition", 0, Integer.MAX_VALUE).ifPresent(number -> request.setPartition((int) number));
        fields.integer("expected_base_offset", 0, Long.MAX_VALUE).ifPresent(request::setExpectedBaseOffset);
        var timeout = fields.duration("timeout", TIMEOUT_MAX).orElse(TIMEOUT_MAX);
        request.setTimeout(proto(timeout));
        var acks = fields.text("acks");
        if (acks.isPresent()) {
            request.setAcks(acks(acks.get()));
        }
        var compression = fields.text("compression");
        if (compression.isPresent()) {
            request.setCompression(compression(compression.get()));
        }
        var producer = fields.get("producer");
        if (producer.isPresent()) {
            request.setProducer(producer(JsonFields.of(producer.get(), "'producer'", PRODUCER_FIELDS)));
        }
        return request.build();
    }

    static Duration proto(java.time.Duration duration) {
        return ProtoTimes.duration(duration.toMillis());
    }

    private static Acks acks(String text) throws HttpRefusal {
        return switch (text) {
            case "all" -> Acks.ACKS_ALL;
            case "leader" -> Acks.ACKS_LEADER;
            case "none" -> Acks.ACKS_NONE;
            default -> throw HttpRefusal.of("'acks' must be all, leader or none");
        };
    }

    private static Compression compression(String text) throws HttpRefusal {
        return switch (text) {
            case "none" -> Compression.COMPRESSION_NONE;
            case "gzip" -> Compression.COMPRESSION_GZIP;
            case "snappy" -> Compression.COMPRESSION_SNAPPY;
            case "lz4" -> Compression.COMPRESSION_LZ4;
            case "zstd" -> Compression.COMPRESSION_ZSTD;
            default -> throw HttpRefusal.of("'compression' must be none, gzip, snappy, lz4 or zstd");
        };
    }

    private static ProducerSequence producer(JsonFields fields) throws HttpRefusal {
        return ProducerSequence.newBuilder()
                .setClientId(
                        fields.text("client_id").orElseThrow(() -> HttpRefusal.of("'producer' needs a 'client_id'")))
                .setBaseSequence((int) fields.integer("base_sequence", 0, Integer.MAX_VALUE)
                        .orElseThrow(() -> HttpRefusal.of("'producer' needs a 'base_sequence'")))
                .build();
    }

    static RecordList records(JsonFields request) throws HttpRefusal {
        var given = request.get("records")
                .filter(JsonElement::isJsonArray)
                .orElseThrow(() -> HttpRefusal.of("the request needs 'records', an array of objects"));
        var records = RecordList.newBuilder();
        for (var element : given.getAsJsonArray()) {
            records.addRecords(record(element, "record " + records.getRecordsCount()));
        }
        return records.build();
    }

    private static Record record(JsonElement element, String where) throws HttpRefusal {
        var fields = JsonFields.of(element, where, RECORD_FIELDS);
        if (!fields.object().has("value") && !fields.object().has("value_base64")) {
            throw HttpRefusal.of(where + " has no 'value': give null for none");
        }
        var record = Record.newBuilder();
        bytes(fields, "key", where).ifPresent(record::setKey);
        bytes(fields, "value", where).ifPresent(record::setValue);
        var headers = fields.get("headers");
        if (headers.isPresent()) {
            if (!headers.get().isJsonArray()) {
                throw HttpRefusal.of("'headers' of " + where + " must be an array of objects with 'key' and 'value'");
            }
            for (var header : headers.get().getAsJsonArray()) {
                record.addHeaders(header(header, "a header of " + where));
            }
        }
        var timestamp = fields.text("timestamp");
        if (timestamp.isPresent()) {
            record.setTimestamp(timestamp(timestamp.get(), "'timestamp' of " + where));
        }
        return record.build();
    }

    private static Header header(JsonElement element, String where) throws HttpRefusal {
        var fields = JsonFields.of(element, where, HEADER_FIELDS);
        var header = Header.newBuilder()
                .setKey(fields.text("key").orElseThrow(() -> HttpRefusal.of(where + " has no 'key'")));
        bytes(fields, "value", where).ifPresent(header::setValue);
        return header.build();
    }

    /// Returns the bytes of a key or value, from the plain field or its base64 variant; empty if it is null.
    private static Optional<ByteString> bytes(JsonFields fields, String name, String where) throws HttpRefusal {
        var base64 = fields.text(name + "_" + BASE64);
        if (base64.isPresent()) {
            return Optional.of(decoded(base64.get(), "'" + name + "_" + BASE64 + "' of " + where));
        }
        var given = fields.get(name);
        return given.isEmpty() ? Optional.empty() : Optional.of(bytes(given.get(), "'" + name + "' of " + where));
    }

    static ByteString decoded(String base64, String where) throws HttpRefusal {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw HttpRefusal.of(where + " is not base64");
        }
    }

    private static ByteString bytes(JsonElement element, String where) throws HttpRefusal {
        if (element instanceof JsonPrimitive primitive && primitive.isString()) {
            return ByteString.copyFromUtf8(JsonFields.whole(primitive.getAsString(), where));
        }
        if (element instanceof JsonObject object
                && object.size() == 1
                && object.get(BASE64) instanceof JsonPrimitive primitive
                && primitive.isString()) {
            return decoded(primitive.getAsString(), where);
        }
        throw HttpRefusal.of(where + " must be text, {\"base64\": \"…\"} or null");
    }

    static Timestamp timestamp(String text, String where) throws HttpRefusal {
        try {
            return ProtoTimes.timestamp(Units.parseTime(text));
        } catch (DateTimeParseException e) {
            throw HttpRefusal.of(where + " must be like 2026-01-31T12:00:00Z");
        }
    }

    static JsonObject result(AppendResult result) {
        var json = new JsonObject();
        json.addProperty("partition", result.getPartition());
        if (result.getRecordIndexesCount() > 0) {
            var indexes = new JsonArray();
            result.getRecordIndexesList().forEach(indexes::add);
            json.add("record_indexes", indexes);
        }
        if (result.hasFailure()) {
            json.add("error", HttpErrors.error(result.getFailure()));
        } else {
            appended(json, result.getAppended());
        }
        return json;
    }

    private static void appended(JsonObject json, Appended appended) {
        if (appended.hasBaseOffset()) {
            json.addProperty("base_offset", appended.getBaseOffset());
        }
        json.addProperty("record_count", appended.getRecordCount());
        json.addProperty("leader_epoch", appended.getLeaderEpoch());
        if (appended.hasAppendTime()) {
            json.addProperty("append_time", text(appended.getAppendTime()));
        }
        json.addProperty("acknowledged_by", appended.getAcknowledgedBy());
        json.addProperty(
                "durability",
                appended.getDurability()
                        .name()
                        .substring("DURABILITY_".length())
                        .toLowerCase(Locale.ROOT));
        if (appended.getRepeated()) {
            json.addProperty("repeated", true);
        }
    }

    /// @param recordsMax the limit on records; the next read returns the rest
    static JsonObject fetched(FetchedPartition fetched, int recordsMax, boolean base64) {
        var records = fetched.getRecords().getRecordsList();
        var cut = records.size() > recordsMax;
        var json = new JsonObject();
        json.addProperty("topic", fetched.getTopic());
        json.addProperty("partition", fetched.getPartition());
        json.addProperty("log_start_offset", fetched.getLogStartOffset());
        json.addProperty("high_watermark", fetched.getHighWatermark());
        json.addProperty("last_stable_offset", fetched.getLastStableOffset());
        json.addProperty("next_offset", cut ? records.get(recordsMax - 1).getOffset() + 1 : fetched.getNextOffset());
        var list = new JsonArray();
        records.stream().limit(recordsMax).forEach(record -> list.add(record(record, base64)));
        json.add("records", list);
        return json;
    }

    static JsonObject record(ConsumedRecord record, boolean base64) {
        var json = new JsonObject();
        json.addProperty("offset", record.getOffset());
        json.addProperty("timestamp", text(record.getTimestamp()));
        json.add("key", record.hasKey() ? json(record.getKey(), base64) : JsonNull.INSTANCE);
        json.add("value", record.hasValue() ? json(record.getValue(), base64) : JsonNull.INSTANCE);
        var headers = new JsonArray();
        for (var header : record.getHeadersList()) {
            var one = new JsonObject();
            one.addProperty("key", header.getKey());
            one.add("value", header.hasValue() ? json(header.getValue(), base64) : JsonNull.INSTANCE);
            headers.add(one);
        }
        json.add("headers", headers);
        return json;
    }

    private static JsonElement json(ByteString bytes, boolean base64) {
        if (!base64 && bytes.isValidUtf8()) {
            return new JsonPrimitive(bytes.toStringUtf8());
        }
        var json = new JsonObject();
        json.addProperty(BASE64, Base64.getEncoder().encodeToString(bytes.toByteArray()));
        return json;
    }

    /// Formats a timestamp in ISO 8601, or as seconds if it is outside the supported range of dates.
    private static String text(Timestamp time) {
        try {
            return ProtoTimes.instant(time).toString();
        } catch (DateTimeException e) {
            return time.getSeconds() + "s";
        }
    }
}
