package io.weirlog.server.reference;

import static io.weirlog.fixture.GeneratedPage.cell;
import static io.weirlog.fixture.GeneratedPage.paragraph;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import io.weirlog.fixture.GeneratedPage;
import io.weirlog.server.reference.Contract.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `docs/reference/grpc/` has a page for each file of the contract, and `grpc.md` lists them.
/// `-Dweirlog.pages.rewrite=true` writes them anew.
class GrpcPagesTest {
    private static final String PACKAGE = ".weirlog.v1.";

    /// Maps each message and enum that is not nested to its page.
    private final Map<String, String> pagesOfTypes = new HashMap<>();

    private final StringBuilder text = new StringBuilder();

    @Test
    void theyAreWhatTheContractSays(@TempDir Path folder) throws IOException, InterruptedException {
        var files = new TreeMap<String, FileDescriptorProto>();
        for (var file : Contract.read(folder)) {
            var page = file.getName().replaceAll(".*/(\\w+)\\.proto", "$1.md");
            files.put(page, file);
            file.getMessageTypeList().forEach(type -> pagesOfTypes.put(type.getName(), page));
            file.getEnumTypeList().forEach(type -> pagesOfTypes.put(type.getName(), page));
        }
        var index = new StringBuilder("## Services\n\n| Page | Purpose | Methods |\n|---|---|---|\n");
        for (var entry : files.entrySet()) {
            var file = entry.getValue();
            var purpose = file.getServiceCount() == 0
                    ? "Defines the messages and enums that several services use."
                    : cell(service(file, 0).comment()).split("(?<=\\.) ", 2)[0];
            var methods = file.getServiceList().stream()
                    .flatMap(service -> service.getMethodList().stream())
                    .map(method -> "`" + method.getName() + "`")
                    .collect(Collectors.joining(", "));
            index.append("| [%s](grpc/%s) | %s | %s |\n".formatted(title(file), entry.getKey(), purpose, methods));
            GeneratedPage.assertCurrent("grpc/" + entry.getKey(), page(file));
        }
        GeneratedPage.assertCurrent("grpc.md", index.toString());
        try (var pages = Files.list(GeneratedPage.REFERENCE.resolve("grpc"))) {
            var names = pages.map(page -> page.getFileName().toString());
            assertEquals(files.keySet(), names.collect(Collectors.toSet()), "a page has no file of the contract");
        }
    }

    private static String title(FileDescriptorProto file) {
        return file.getServiceCount() == 0 ? "Common types" : file.getService(0).getName();
    }

    private static Place service(FileDescriptorProto file, int index) {
        return Place.of(file).child(FileDescriptorProto.SERVICE_FIELD_NUMBER, index);
    }

    private String page(FileDescriptorProto file) {
        text.setLength(0);
        text.append("# ").append(title(file)).append('\n');
        text.append(paragraph("This page describes `" + file.getName() + "`, a part of [the gRPC API](../grpc.md)."));
        for (var i = 0; i < file.getServiceCount(); i++) {
            methods(file.getService(i), service(file, i));
        }
        var root = Place.of(file);
        text.append("\n## Messages\n");
        for (var i = 0; i < file.getMessageTypeCount(); i++) {
            message("", file.getMessageType(i), root.child(FileDescriptorProto.MESSAGE_TYPE_FIELD_NUMBER, i));
        }
        text.append(file.getEnumTypeCount() == 0 ? "" : "\n## Enums\n");
        for (var i = 0; i < file.getEnumTypeCount(); i++) {
            values("", file.getEnumType(i), root.child(FileDescriptorProto.ENUM_TYPE_FIELD_NUMBER, i));
        }
        return text.toString();
    }

    private void methods(ServiceDescriptorProto service, Place place) {
        prose(place);
        text.append("\n## Methods\n\n| Method | Request | Response | Meaning |\n|---|---|---|---|\n");
        for (var i = 0; i < service.getMethodCount(); i++) {
            var method = service.getMethod(i);
            row(
                    "`" + method.getName() + "`",
                    (method.getClientStreaming() ? "stream of " : "") + link(method.getInputType()),
                    (method.getServerStreaming() ? "stream of " : "") + link(method.getOutputType()),
                    place.child(ServiceDescriptorProto.METHOD_FIELD_NUMBER, i).comment());
        }
    }

    private void message(String outer, DescriptorProto message, Place place) {
        text.append("\n### ").append(outer).append(message.getName()).append('\n');
        prose(place);
        text.append(
                message.getFieldCount() == 0
                        ? paragraph("This message has no fields.")
                        : "\n| Field | Number | Type | Meaning |\n|---|---|---|---|\n");
        for (var i = 0; i < message.getFieldCount(); i++) {
            var field = message.getField(i);
            row(
                    "`" + field.getName() + "`",
                    Integer.toString(field.getNumber()),
                    labelledType(message, field),
                    place.child(DescriptorProto.FIELD_FIELD_NUMBER, i).comment());
        }
        for (var i = 0; i < message.getOneofDeclCount(); i++) {
            var comment =
                    place.child(DescriptorProto.ONEOF_DECL_FIELD_NUMBER, i).comment();
            text.append(
                    comment.isEmpty()
                            ? ""
                            : paragraph("Oneof `" + message.getOneofDecl(i).getName() + "`: " + comment));
        }
        var prefix = outer + message.getName() + ".";
        for (var i = 0; i < message.getNestedTypeCount(); i++) {
            if (!message.getNestedType(i).getOptions().getMapEntry()) {
                message(prefix, message.getNestedType(i), place.child(DescriptorProto.NESTED_TYPE_FIELD_NUMBER, i));
            }
        }
        for (var i = 0; i < message.getEnumTypeCount(); i++) {
            values(prefix, message.getEnumType(i), place.child(DescriptorProto.ENUM_TYPE_FIELD_NUMBER, i));
        }
    }

    private void values(String outer, EnumDescriptorProto type, Place place) {
        text.append("\n### ").append(outer).append(type.getName()).append('\n');
        prose(place);
        text.append("\n| Value | Number | Meaning |\n|---|---|---|\n");
        for (var i = 0; i < type.getValueCount(); i++) {
            row(
                    "`" + type.getValue(i).getName() + "`",
                    Integer.toString(type.getValue(i).getNumber()),
                    place.child(EnumDescriptorProto.VALUE_FIELD_NUMBER, i).comment());
        }
    }

    private String labelledType(DescriptorProto message, FieldDescriptorProto field) {
        for (var entry : message.getNestedTypeList()) {
            if (entry.getOptions().getMapEntry() && field.getTypeName().endsWith("." + entry.getName())) {
                return "map from " + type(entry.getField(0)) + " to " + type(entry.getField(1));
            }
        }
        if (field.getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED) {
            return "repeated " + type(field);
        }
        if (field.getProto3Optional()) {
            return "optional " + type(field);
        }
        return field.hasOneofIndex()
                ? type(field) + ", in oneof `"
                        + message.getOneofDecl(field.getOneofIndex()).getName() + "`"
                : type(field);
    }

    private String type(FieldDescriptorProto field) {
        return field.hasTypeName()
                ? link(field.getTypeName())
                : field.getType().name().substring("TYPE_".length()).toLowerCase(Locale.ROOT);
    }

    private String link(String fullName) {
        if (!fullName.startsWith(PACKAGE)) {
            return fullName.substring(1);
        }
        var name = fullName.substring(PACKAGE.length());
        var page = pagesOfTypes.get(name.split("\\.", 2)[0]);
        return "[%s](%s#%s)".formatted(name, page, name.replace(".", "").toLowerCase(Locale.ROOT));
    }

    /// Indented code and numbered lists keep their lines.
    private void prose(Place place) {
        for (var part : place.comment().split("\n\n", -1)) {
            var keepsLines = part.startsWith("    ") || part.startsWith("1. ");
            text.append(keepsLines ? "\n" + part.stripTrailing() + "\n" : paragraph(part));
        }
    }

    private void row(String... cells) {
        for (var one : cells) {
            text.append("| ").append(one.isEmpty() ? "" : cell(one) + " ");
        }
        text.append("|\n");
    }
}
