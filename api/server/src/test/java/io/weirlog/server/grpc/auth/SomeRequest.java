package io.weirlog.server.grpc.auth;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Makes requests of any kind that name a resource wherever one can be named.
final class SomeRequest {
    private static final Set<String> NAMES = Set.of(
            "topic",
            "topics",
            "topic_pattern",
            "name",
            "group_id",
            "queue",
            "subject",
            "dead_topic",
            "transactional_id",
            "user",
            "principal",
            "resource",
            "service");
    private static final int DEPTH_MAX = 4;

    private SomeRequest() {}

    /// One request for each set of names that can be in one: where a message has alternatives, they name different
    /// things.
    static List<Message> naming(Message prototype, String resource) {
        var seen = new HashSet<Set<String>>();
        return filled(prototype.newBuilderForType(), resource, 0).stream()
                .filter(request -> seen.add(named(request, resource)))
                .toList();
    }

    /// The paths of fields that have the name.
    static Set<String> named(Message message, String resource) {
        var paths = new TreeSet<String>();
        message.getAllFields().forEach((field, value) -> {
            for (var one : value instanceof List<?> list ? list : List.of(value)) {
                if (one instanceof Message inner) {
                    named(inner, resource).forEach(path -> paths.add(field.getName() + "." + path));
                } else if (one.equals(resource)) {
                    paths.add(field.getName());
                }
            }
        });
        return paths;
    }

    /// The first has the first of all alternatives; each other one differs from it in one.
    private static List<Message> filled(Message.Builder first, String resource, int depth) {
        var others = new ArrayList<Choice>();
        for (var field : first.getDescriptorForType().getFields()) {
            var alternatives = field.getRealContainingOneof();
            var values = values(first, field, resource, depth);
            boolean taken = alternatives != null && first.hasOneof(alternatives);
            if (!taken && !values.isEmpty()) {
                set(first, field, values.getFirst());
            }
            values.stream().skip(taken ? 0 : 1).forEach(value -> others.add(new Choice(field, value)));
        }
        var request = first.build();
        return Stream.concat(Stream.of(request), others.stream().map(choice -> choice.in(request)))
                .toList();
    }

    private record Choice(FieldDescriptor field, Object value) {
        Message in(Message request) {
            var changed = request.toBuilder().clearField(field);
            set(changed, field, value);
            return changed.build();
        }
    }

    private static List<?> values(Message.Builder message, FieldDescriptor field, String resource, int depth) {
        if (field.isMapField()) {
            return List.of();
        }
        if (field.getJavaType() == FieldDescriptor.JavaType.STRING && NAMES.contains(field.getName())) {
            return List.of(resource);
        }
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            return depth < DEPTH_MAX
                            && field.getMessageType().getFile().getPackage().equals("weirlog.v1")
                    ? filled(message.newBuilderForField(field), resource, depth + 1)
                    : List.of();
        }
        return field.getRealContainingOneof() == null ? List.of() : List.of(field.getDefaultValue());
    }

    private static void set(Message.Builder message, FieldDescriptor field, Object value) {
        if (field.isRepeated()) {
            message.addRepeatedField(field, value);
        } else {
            message.setField(field, value);
        }
    }
}
