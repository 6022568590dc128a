package io.weirlog.server.http;

import com.google.gson.JsonObject;
import io.grpc.StatusRuntimeException;
import io.weirlog.schemas.SchemaException;
import io.weirlog.server.http.ShownRecord.Decoded;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.SchemaType;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/// Decodes the keys and values that name a schema, on the thread of one request.
///
/// | Outcome | The raw bytes, if the broker has masks |
/// |---|---|
/// | JSON with a masked field | are hidden, because they contain its value |
/// | JSON that leaves fields out | are hidden, because a masked field may be among those |
/// | no JSON, with a registry | are hidden, or an outage, a deletion or a refusal would reveal them |
/// | any other | are treated as without decoding |
final class DecodingView implements RecordView {
    /// The limit on a record's JSON grows with the record, so that small records need little memory.
    private static final int CHARS_MIN = 64 << 10;
    private static final int CHARS_PER_BYTE = 32;
    private static final int CHARS_MAX = 4 << 20;

    /// The JSON exists as a growing buffer, as a string and as its masked copy.
    private static final long HEAP_PER_CHAR = 6;
    /// Protobuf builds objects before it prints them.
    private static final long HEAP_PER_BYTE = 16;

    /// Which JSON a request gets. The full form has Protobuf's zero values and the digits of Kafka Connect's decimals.
    enum Form {
        PLAIN,
        /// The plain form is shown, and both are searched.
        SEARCHED_IN_FULL,
        FULL
    }

    private final SchemaLookups schemas;
    private final IntPredicate isOfKeys;
    private final Form form;
    private final Masks masks;
    private final LongConsumer memory;

    private long chargedBytes;
    private long nanos;
    private Optional<String> firstError = Optional.empty();

    /// @param isOfKeys whether the subject of the topic's keys has an id
    /// @param memory takes memory until the request ends
    DecodingView(SchemaLookups schemas, IntPredicate isOfKeys, Form form, Masks masks, LongConsumer memory) {
        this.isOfKeys = isOfKeys;
        this.form = form;
        this.schemas = schemas;
        this.masks = masks;
        this.memory = memory;
    }

    @Override
    public ShownRecord of(ConsumedRecord stored) {
        return of(stored, SchemaFrame.ofKey(stored), SchemaFrame.ofValue(stored));
    }

    /// Decodes only the given frames of the record.
    ShownRecord of(ConsumedRecord stored, Optional<SchemaFrame> keyFrame, Optional<SchemaFrame> valueFrame) {
        long begunNanos = System.nanoTime();
        boolean isNumber = keyFrame.filter(this::isWorthDecoding)
                .filter(this::isNumericKey)
                .isPresent();
        var key = keyFrame.filter(frame -> isNumber ? hasMasks() : isWorthDecoding(frame))
                .map(this::decoded);
        var value = valueFrame.filter(this::isWorthDecoding).map(this::decoded);
        nanos += System.nanoTime() - begunNanos;
        var shown = masks.of(stored).toBuilder();
        if (key.filter(Decoded::masked).isPresent()) {
            shown.setKey(Masks.MASK_BYTES);
        }
        if (value.filter(Decoded::masked).isPresent()) {
            shown.setValue(Masks.MASK_BYTES);
        }
        return new ShownRecord(shown.build(), key.filter(_ -> !isNumber), value);
    }

    /// A number's last three bytes may fit the schema that its first five name by chance.
    private boolean isNumericKey(SchemaFrame frame) {
        try {
            return frame.mayBeNumber() && !isOfKeys.test(frame.schema().getId());
        } catch (StatusRuntimeException e) {
            firstError = firstError.or(() -> Optional.of("the keys' subject is not available now: " + e.getMessage()));
            return true;
        }
    }

    /// With masks, a probable number is not enough: the bytes may be a record with a masked field.
    private boolean isWorthDecoding(SchemaFrame frame) {
        return hasMasks() || !frame.isSmallNumber();
    }

    private Decoded decoded(SchemaFrame frame) {
        return switch (schemas.find(frame)) {
            case SchemaLookups.Found found -> decoded(found, frame);
            case SchemaLookups.Missing missing ->
                failed(frame.id(), missing.reason(), hasMasks() && schemas.hasRegistry());
        };
    }

    private Decoded decoded(SchemaLookups.Found found, SchemaFrame frame) {
        var payload = frame.payload();
        var id = OptionalInt.of(found.id());
        int charsMax = (int) Math.min(CHARS_MAX, CHARS_MIN + (long) CHARS_PER_BYTE * payload.size());
        boolean wantsFull = form != Form.PLAIN && found.schema().hasFullForm();
        // The full form adds one string.
        charge((HEAP_PER_CHAR + (wantsFull ? Character.BYTES : 0)) * charsMax + HEAP_PER_BYTE * payload.size());
        try {
            var full = wantsFull ? inFull(found, frame, charsMax) : Optional.<String>empty();
            var json = form == Form.FULL && full.isPresent()
                    ? full.get()
                    : found.schema().decode(payload.asReadOnlyByteBuffer(), charsMax);
            var unseen = full.filter(text -> !text.equals(json))
                    .map(text -> masks.ofJson(text).orElse(text));
            var masked = masks.ofJson(json);
            boolean hidesBytes =
                    masked.isPresent() || (hasMasks() && found.schema().omitsFields(payload.asReadOnlyByteBuffer()));
            var message = found.schema().messageOf(payload.asReadOnlyByteBuffer());
            return new Decoded(id, message, true, masked.orElse(json), hidesBytes, unseen);
        } catch (SchemaException e) {
            // A decoder's message may quote the record.
            var reason = hasMasks()
                    ? "the bytes do not fit the schema, or exceed a limit; http.records.mask hides the details"
                    : String.valueOf(e.getMessage());
            return failed(id, reason, hasMasks());
        }
    }

    /// The full form may exceed a limit that the plain form keeps. Any other fault shows in the plain form too.
    /// A record also has no full form if that could show a masked part of a decimal as digits.
    private Optional<String> inFull(SchemaLookups.Found found, SchemaFrame frame, int charsMax) {
        try {
            var parts = masks.withinDecimals();
            if (found.type() == SchemaType.SCHEMA_TYPE_PROTOBUF
                    && !parts.fields().isEmpty()) {
                var plain = found.schema().decode(frame.payload().asReadOnlyByteBuffer(), charsMax);
                if (parts.ofJson(plain).isPresent()) {
                    return Optional.empty();
                }
            }
            return Optional.of(found.schema().decodeInFull(frame.payload().asReadOnlyByteBuffer(), charsMax));
        } catch (SchemaException _) {
            return Optional.empty();
        }
    }

    private Decoded failed(OptionalInt id, String reason, boolean masked) {
        firstError = firstError.or(() -> Optional.of(reason));
        return new Decoded(id, Optional.empty(), false, reason, masked, Optional.empty());
    }

    private boolean hasMasks() {
        return !masks.fields().isEmpty();
    }

    /// Records are decoded one by one, so the request holds memory only for the largest.
    private void charge(long bytes) {
        if (bytes > chargedBytes) {
            memory.accept(bytes - chargedBytes);
            chargedBytes = bytes;
        }
    }

    @Override
    public boolean decodes() {
        return true;
    }

    @Override
    public long decodingNanos() {
        return nanos;
    }

    /// A search does not return the records that it missed for lack of their schema, so the answer itself warns.
    @Override
    public void annotate(JsonObject frame) {
        firstError.ifPresent(reason -> frame.addProperty("decode_error", reason));
    }
}
