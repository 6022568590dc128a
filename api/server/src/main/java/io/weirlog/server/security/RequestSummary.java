package io.weirlog.server.security;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.AclRule;
import java.util.List;

/// What a request for a change says, for the trail. Fields of bytes are left out: ids that mean nothing to people, and
/// what passwords and tokens are checked by.
public final class RequestSummary {
    private static final int ELEMENTS_MAX = 20;
    private static final int DEPTH_MAX = 5;

    private RequestSummary() {}

    public static JsonObject of(Message message) {
        return of(message, 0);
    }

    private static JsonObject of(Message message, int depth) {
        var json = new JsonObject();
        message.getAllFields().forEach((field, value) -> {
            if (field.getJavaType() != FieldDescriptor.JavaType.BYTE_STRING && depth < DEPTH_MAX) {
                json.add(field.getName(), field.isRepeated() ? list((List<?>) value, depth) : element(value, depth));
            }
        });
        return json;
    }

    private static JsonElement list(List<?> values, int depth) {
        var list = new JsonArray();
        // Each rule is recorded: otherwise a grant could hide behind harmless ones.
        int max = !values.isEmpty() && values.getFirst() instanceof AclRule
                ? MetadataLimits.RULES_PER_COMMAND_MAX
                : ELEMENTS_MAX;
        values.stream().limit(max).forEach(value -> list.add(element(value, depth)));
        if (values.size() > max) {
            list.add("and " + (values.size() - max) + " more");
        }
        return list;
    }

    private static JsonElement element(Object value, int depth) {
        return switch (value) {
            case Message message -> of(message, depth + 1);
            case EnumValueDescriptor constant -> new JsonPrimitive(constant.getName());
            case Number number -> new JsonPrimitive(number);
            case Boolean flag -> new JsonPrimitive(flag);
            default -> new JsonPrimitive(ServerProblems.shortened(value.toString()));
        };
    }
}
