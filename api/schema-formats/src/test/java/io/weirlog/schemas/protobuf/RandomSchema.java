package io.weirlog.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import io.weirlog.schemas.SchemaSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/// A random file with one reference, which can be changed step by step. Every state is a valid schema.
final class RandomSchema {
    private static final List<String> SCALARS = List.of(
            "int32",
            "int64",
            "uint32",
            "uint64",
            "sint32",
            "sint64",
            "bool",
            "fixed32",
            "sfixed32",
            "fixed64",
            "sfixed64",
            "float",
            "double",
            "string",
            "bytes");

    private final Random random;
    private final List<Type> own = new ArrayList<>();
    private final List<Type> imported = new ArrayList<>();
    private final List<Type> all = new ArrayList<>();
    private boolean proto3;
    private String packageName = "shop";
    private int enumValues = 3;

    private record Type(String name, List<Field> fields, List<Type> nested, boolean isImported) {}

    private record Field(int number, String name, String label, String type) {}

    RandomSchema(Random random) {
        this.random = random;
        proto3 = random.nextBoolean();
        add(imported, "lib.", true);
        add(imported, "lib.", true);
        for (int i = random.nextInt(3); i >= 0; i--) {
            add(own, "", false);
        }
        if (random.nextBoolean()) {
            add(own.getFirst().nested(), own.getFirst().name() + ".", false);
        }
        for (int i = 0; i < 16; i++) {
            addField(pick(all));
        }
    }

    private void add(List<Type> siblings, String scope, boolean isImported) {
        var type = new Type(scope + "M" + all.size(), new ArrayList<>(), new ArrayList<>(), isImported);
        siblings.add(random.nextInt(siblings.size() + 1), type);
        all.add(type);
    }

    private void addField(Type type) {
        int number = 1 + random.nextInt(8);
        if (type.fields().stream().noneMatch(field -> field.number() == number)) {
            type.fields().add(new Field(number, "f_" + number, label(), typeName(type)));
        }
    }

    private String label() {
        return pick(List.of("", "", "optional", "repeated", "required", "map", "oneof a", "oneof a", "oneof b"));
    }

    private String typeName(Type owner) {
        return switch (random.nextInt(6)) {
            case 0 -> "lib.E";
            case 1, 2 -> pick(owner.isImported() ? imported : all).name();
            default -> pick(SCALARS);
        };
    }

    void mutate() {
        var type = pick(all);
        int kind = random.nextInt(type.fields().isEmpty() ? 6 : 20);
        switch (kind) {
            case 0, 1 -> addField(type);
            case 2 -> add(own, "", false);
            case 3 -> enumValues = 1 + random.nextInt(4);
            case 4 -> proto3 = !proto3;
            case 5 -> packageName = random.nextInt(4) == 0 ? "other" : packageName;
            case 6 -> add(type.nested(), type.name() + ".", type.isImported());
            default -> {
                var old = type.fields().remove(random.nextInt(type.fields().size()));
                if (kind > 8) {
                    var name = kind == 9 ? "g_" + old.number() : old.name();
                    type.fields()
                            .add(new Field(
                                    old.number(),
                                    name,
                                    kind > 14 ? label() : old.label(),
                                    kind > 9 && kind < 15 ? typeName(type) : old.type()));
                }
            }
        }
    }

    SchemaSource source() {
        var syntax = "syntax = 'proto" + (proto3 ? 3 : 2) + "'; ";
        var library = new StringBuilder(syntax + "package lib; enum E {");
        for (int i = 0; i < enumValues; i++) {
            library.append(" V" + i + " = " + i + ";");
        }
        library.append("}");
        imported.forEach(type -> print(type, library));
        var text = new StringBuilder(syntax + "package " + packageName + "; import 'lib.proto';");
        own.forEach(type -> print(type, text));
        return new SchemaSource(text.toString(), List.of(new SchemaSource.Reference("lib.proto", library.toString())));
    }

    private void print(Type type, StringBuilder text) {
        text.append("\nmessage " + type.name().replaceAll(".*\\.", "") + " {");
        var oneofs = new TreeMap<String, String>();
        for (var field : type.fields()) {
            var rest = " " + field.name() + " = " + field.number() + "; ";
            var plain = proto3 ? "" : "optional ";
            switch (field.label()) {
                case "map" -> text.append("map<string, " + field.type() + ">" + rest);
                case "oneof a", "oneof b" -> oneofs.merge(field.label(), field.type() + rest, String::concat);
                // A required message could require itself, and then has no valid record.
                case "required" ->
                    text.append((proto3 || field.type().contains("M") ? plain : "required ") + field.type() + rest);
                case "" -> text.append(plain + field.type() + rest);
                default -> text.append(field.label() + " " + field.type() + rest);
            }
        }
        oneofs.forEach((head, fields) -> text.append(head + " { " + fields + "}"));
        type.nested().forEach(nested -> print(nested, text));
        text.append("}");
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    static DynamicMessage record(Descriptor type, Random random, int depth) {
        var message = DynamicMessage.newBuilder(type);
        for (var field : type.getFields()) {
            boolean needed = field.isRequired() || FileRules.isEntry(type);
            if (!needed
                    && (random.nextInt(4) == 0
                            || (depth <= 0 && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE))) {
                continue;
            }
            if (field.isRepeated()) {
                message.addRepeatedField(field, value(field, random, depth))
                        .addRepeatedField(field, value(field, random, depth));
            } else {
                message.setField(field, value(field, random, depth));
            }
        }
        return message.build();
    }

    private static Object value(FieldDescriptor field, Random random, int depth) {
        return switch (field.getJavaType()) {
            case INT -> random.nextInt();
            case LONG -> random.nextLong();
            case FLOAT -> random.nextFloat();
            case DOUBLE -> random.nextDouble();
            case BOOLEAN -> random.nextBoolean();
            case STRING -> "é\n<" + random.nextLong();
            case BYTE_STRING -> ByteString.copyFrom(new byte[] {(byte) 0xff, (byte) random.nextInt()});
            case ENUM ->
                field.getEnumType()
                        .getValues()
                        .get(random.nextInt(field.getEnumType().getValues().size()));
            case MESSAGE -> record(field.getMessageType(), random, depth - 1);
        };
    }
}
