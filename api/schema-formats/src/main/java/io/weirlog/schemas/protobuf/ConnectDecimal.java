package io.weirlog.schemas.protobuf;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnknownFieldSet;
import io.weirlog.schemas.Numbers;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/// The message in which Kafka Connect keeps a decimal: its digits as bytes, their number, and the scale.
///
/// @param precision the limit that the field's options declare
/// @param scale the scale that the field's options declare. Connect's sinks refuse a value with another one
record ConnectDecimal(Optional<Integer> precision, Optional<Integer> scale) {
    static final String TYPE = "confluent.type.Decimal";
    static final ConnectDecimal UNDECLARED = new ConnectDecimal(Optional.empty(), Optional.empty());

    private static final int FIELD_META = 1088;
    private static final int PARAMS = 2;

    /// A schema may bring another message of this name.
    static boolean is(Descriptor type) {
        return type.getFullName().equals(TYPE)
                && type.getFields().size() == 3
                && has(type, "value", FieldDescriptor.Type.BYTES)
                && has(type, "precision", FieldDescriptor.Type.UINT32)
                && has(type, "scale", FieldDescriptor.Type.INT32);
    }

    private static boolean has(Descriptor type, String name, FieldDescriptor.Type kind) {
        var field = type.findFieldByName(name);
        return field != null && field.getType() == kind && !field.isRepeated() && !field.hasPresence();
    }

    /// Reads `(confluent.field_meta).params` from the bytes of the options, since no class exists for it.
    static ConnectDecimal of(FieldDescriptor field) throws IOException {
        var params = new HashMap<String, String>();
        for (var meta : parts(field.getOptions().toByteString(), FIELD_META)) {
            for (var entry : parts(meta, PARAMS)) {
                params.put(text(entry, 1), text(entry, 2));
            }
        }
        return new ConnectDecimal(
                Numbers.parameter(params.getOrDefault("precision", "")).filter(digits -> digits > 0),
                Numbers.parameter(params.getOrDefault("scale", "")));
    }

    private static List<ByteString> parts(ByteString message, int number) throws IOException {
        return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList();
    }

    private static String text(ByteString message, int number) throws IOException {
        var parts = parts(message, number);
        return parts.isEmpty() ? "" : parts.getLast().toStringUtf8();
    }

    /// Returns the digits of a message that was printed with all its fields. The result is empty if they are too many
    /// to print, or more than the message's precision, to which only some readers round them.
    static Optional<String> digits(JsonObject message) {
        long precision = message.get("precision").getAsLong();
        return Numbers.decimal(
                        Base64.getDecoder().decode(message.get("value").getAsString()),
                        message.get("scale").getAsInt())
                .filter(value -> precision == 0 || value.precision() <= precision)
                .map(value -> value.toPlainString());
    }

    /// Returns the JSON of the message that holds this number.
    JsonObject message(String text) {
        var value = Numbers.parse(text);
        int places = scale.orElse(Math.clamp(value.scale(), 0, Numbers.DIGITS_MAX));
        var unscaled = Numbers.unscaled(value, precision.orElse(Numbers.DIGITS_MAX), places);
        var message = new JsonObject();
        message.addProperty("value", Base64.getEncoder().encodeToString(unscaled.toByteArray()));
        message.addProperty("precision", unscaled.abs().toString().length());
        message.addProperty("scale", places);
        return message;
    }
}
