package io.weirlog.server.security;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.KeyRules;
import io.weirlog.v1.AlterSettingsRequest;
import java.util.List;
import java.util.stream.Stream;

/// Summarizes a change request for the audit trail. Byte fields are omitted, because they hold binary ids and the
/// verifiers of passwords and tokens.
final class RequestSummary {
    private static final int DEPTH_MAX = 5;
    /// The JSON overhead of a string: two quotes, and a colon or a comma.
    private static final int PUNCTUATION_BYTES = 3;
    /// The longest form of a character in JSON.
    private static final int ESCAPE_BYTES = 6;

    private long bytesLeft;

    private RequestSummary(int bytesMax) {
        this.bytesLeft = bytesMax;
    }

    /// @param bytesMax the size after which lists end with "and N more". Other fields are short and never cut.
    static JsonObject of(Message message, int bytesMax) {
        var shown = message instanceof AlterSettingsRequest settings ? withoutForeignValues(settings) : message;
        return new RequestSummary(bytesMax).object(shown, 0);
    }

    /// Hides the values of keys that cannot be set at run time: one like Kafka's `ssl.key.password` may hold a secret.
    private static Message withoutForeignValues(AlterSettingsRequest request) {
        var shown = request.toBuilder();
        request.getSetMap().keySet().stream()
                .filter(key -> !KeyRules.changesAtRunTime(key))
                .forEach(key -> shown.putSet(key, "(hidden)"));
        return shown.build();
    }

    /// Returns whether the request asks only if it would succeed.
    static boolean onlyValidates(Message request) {
        return Stream.of("validate_only", "dry_run")
                .map(request.getDescriptorForType()::findFieldByName)
                .anyMatch(field -> field != null && Boolean.TRUE.equals(request.getField(field)));
    }

    private JsonObject object(Message message, int depth) {
        var json = new JsonObject();
        bytesLeft -= PUNCTUATION_BYTES;
        message.getAllFields().forEach((field, value) -> {
            if (field.getJavaType() != FieldDescriptor.JavaType.BYTE_STRING && depth < DEPTH_MAX) {
                bytesLeft -= field.getName().length() + PUNCTUATION_BYTES;
                json.add(field.getName(), field.isRepeated() ? list((List<?>) value, depth) : element(value, depth));
            }
        });
        return json;
    }

    private JsonElement list(List<?> values, int depth) {
        var list = new JsonArray();
        for (var value : values) {
            if (bytesLeft <= 0) {
                list.add("and " + (values.size() - list.size()) + " more");
                break;
            }
            list.add(element(value, depth));
        }
        return list;
    }

    private JsonElement element(Object value, int depth) {
        return switch (value) {
            case Message message -> object(message, depth + 1);
            case EnumValueDescriptor constant -> counted(new JsonPrimitive(constant.getName()));
            case Number number -> counted(new JsonPrimitive(number));
            case Boolean flag -> counted(new JsonPrimitive(flag));
            default -> counted(new JsonPrimitive(ServerProblems.shortened(value.toString())));
        };
    }

    private JsonPrimitive counted(JsonPrimitive value) {
        var text = value.getAsString();
        bytesLeft -= PUNCTUATION_BYTES;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            bytesLeft -= c >= ' ' && c <= '~' && c != '"' && c != '\\' ? 1 : ESCAPE_BYTES;
        }
        return value;
    }
}
