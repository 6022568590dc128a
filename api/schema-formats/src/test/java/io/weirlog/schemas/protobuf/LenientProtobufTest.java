package io.weirlog.schemas.protobuf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.UnknownFieldSet;
import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaSource;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Schemas that protoc or 0.4.0 refuse, and editions.
class LenientProtobufTest {
    private static final String PROTO3 = "syntax = 'proto3'; ";

    private static final String EDITION = """
            edition = "2024";
            package shop;
            import "google/protobuf/cpp_features.proto";
            import option "rules.proto";
            option features.field_presence = IMPLICIT;

            export message Order {
              int32 count = 1;
              int32 cents = 2 [features.field_presence = EXPLICIT];
              .shop.Order.Item item = 3 [features.message_encoding = DELIMITED];
              repeated int32 ids = 4 [features.repeated_field_encoding = EXPANDED];
              string note = 5 [(rules.length) = 3, features.(pb.cpp).string_type = VIEW];
              .shop.Order next = 6 [features.message_encoding = DELIMITED];
              reserved old;
              local message Item {
                string name = 1 [features.field_presence = LEGACY_REQUIRED];
              }
            }

            local enum Kind {
              option features.enum_type = CLOSED;
              FIRST = 1;
            }
            """;

    private static ParsedSchema parse(String text) throws SchemaException {
        return ProtobufSchema.parse(SchemaSource.of(text));
    }

    /// Parses a schema, and checks that its stored text and its descriptor mean the same.
    private static ParsedSchema stable(String text) throws SchemaException {
        var schema = parse(text);
        for (var form : List.of(schema.canonical(), schema.serialized().orElseThrow())) {
            assertEquals(schema.canonical(), parse(form).canonical());
            assertEquals(schema.novelty().isPresent(), parse(form).novelty().isPresent());
        }
        return schema;
    }

    private static String decode(ParsedSchema schema, String hex) throws SchemaException {
        return schema.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), 1_000);
    }

    private static void translates(ParsedSchema schema, String json, String hex) throws SchemaException {
        assertEquals(hex, HexFormat.of().formatHex(schema.encode(json, Optional.empty())));
        assertEquals(json, decode(schema, hex));
    }

    @Test
    void aPackageMayHaveHyphens() throws Exception {
        var schema = stable(PROTO3
                + "package pg-1.public.orders; message Envelope { Value after = 1; message Value { int32 id = 1; } }");
        assertTrue(schema.canonical().contains(".pg-1.public.orders.Envelope.Value after"), schema::canonical);
        assertEquals(Optional.of("pg-1: the name is no identifier"), schema.novelty());
        translates(schema, "{\"after\":{\"id\":7}}", "000a020807");
    }

    @Test
    void fieldsWithOneJsonNameKeepTheirOwnValues() throws Exception {
        var fields = "message Row { optional int32 address1 = 1; optional int32 address_1 = 2; }";
        for (var syntax : List.of(PROTO3, "")) {
            var schema = stable(syntax + fields);
            assertFalse(schema.canonical().contains("json_name"), schema::canonical);
            assertEquals(!syntax.isEmpty(), schema.novelty().isPresent());
            translates(schema, "{\"address1\":1}", "000801");
            translates(schema, "{\"address1\":1,\"address_1\":2}", "0008011002");
        }
        var referrer = ProtobufSchema.parse(new SchemaSource(
                PROTO3 + "import 'row'; message A { Row row = 1; }",
                List.of(new SchemaSource.Reference("row", PROTO3 + fields))));
        translates(referrer, "{\"row\":{\"address1\":1}}", "000a020801");
    }

    @Test
    void anOptionMayBeAList() throws Exception {
        var field = PROTO3 + "message A { string a = 1 [(confluent.field_meta)%s, deprecated = true]; }";
        var schema = stable(field.formatted(".tags = ['PII', 'X']"));
        assertEquals(parse(field.formatted(" = {tags: 'PII' tags: 'X'}")).canonical(), schema.canonical());
        assertEquals(Optional.empty(), schema.novelty());
    }

    @Test
    void anOptionNeedsNoDefinition() throws Exception {
        translates(parse(PROTO3 + "message A { int32 a = 1 [(mine) = true]; }"), "{\"a\":7}", "000807");
    }

    @Test
    void anUndefinedOptionStaysTextHoweverItIsPrinted() throws Exception {
        var schema = stable("""
                option (mine) = -1; option plain = WORD;
                message A { optional string a = 1 [(v.rules).text = { min: 1 in: 'a' in: "b" 'c' more < [x.y]: -inf > },
                  (confluent.field_meta).later = "^\\d+$", (list) = [1, 2], deprecated = true]; }""");
        assertEquals("""
                syntax = "proto2";
                import "confluent/meta.proto";
                option (mine) = -1;
                option plain = WORD;

                message A {
                  optional string a = 1 [deprecated = true, (confluent.field_meta).later = "^\\d+$", (list) = [1, 2], \
                (v.rules).text = {in: ["a", "bc"], min: 1, more: {[x.y]: -inf}}];
                }
                """, schema.canonical());
        assertEquals(Optional.of("the option (mine): (mine) is not defined"), schema.novelty());
    }

    @Test
    void aDescriptorLosesOnlyTheOptionsThatHaveNoName() throws Exception {
        var file = descriptor(parse("option (confluent.file_meta).doc = 'd'; option java_package = 'p';"));
        assertEquals(
                parse("option java_package = 'p';").canonical(),
                parse(file.clearDependency()).canonical());
    }

    private static FileDescriptorProto.Builder descriptor(ParsedSchema schema) throws Exception {
        return FileDescriptorProto.parseFrom(
                Base64.getDecoder().decode(schema.serialized().orElseThrow()))
                .toBuilder();
    }

    private static ParsedSchema parse(FileDescriptorProto.Builder file) throws SchemaException {
        return parse(Base64.getEncoder().encodeToString(file.build().toByteArray()));
    }

    @Test
    void enumsMayShareTheNamesOfTheirValues() throws Exception {
        var schema = stable(PROTO3 + "message M { A a = 1; B b = 2; }"
                + " enum A { UNKNOWN = 0; ON = 1; } enum B { UNKNOWN = 0; ON = 2; }");
        assertEquals(Optional.of("UNKNOWN: the name is already defined"), schema.novelty());
        translates(schema, "{\"a\":\"ON\",\"b\":\"ON\"}", "0008011002");
    }

    @Test
    void rulesThatDecodingDoesNotNeedAreOnlyNoted() throws Exception {
        for (var rest : List.of(
                "reserved 1 to 3;",
                "reserved 'a', 'a';",
                "bool b = 19000;",
                "int32 b = 2 [default = 3];",
                "extensions 5 to 9;",
                "oneof a { bool b = 2; }",
                "enum E { X = 1; }",
                "enum E { X = 0; Y = 0; }")) {
            var schema = stable(PROTO3 + "message A { int32 a = 1; " + rest + " }");
            assertTrue(schema.novelty().isPresent(), rest);
            translates(schema, "{\"a\":7}", "000807");
        }
    }

    @Test
    void aSchemaThatIsRewrittenToAValidOneIsNoNovelty() throws Exception {
        var imported = "import 'confluent/meta.proto';";
        var schema = stable(PROTO3 + imported + imported + "message A { repeated labelsEntry labels = 1;"
                + " message labelsEntry { option map_entry = true; bool key = 1; bool value = 2; } }");
        assertEquals(
                parse(PROTO3 + imported + "message A { map<bool, bool> labels = 1; }")
                        .canonical(),
                schema.canonical());
        assertEquals(Optional.empty(), schema.novelty());
    }

    @Test
    void anEditionKeepsItsText() throws Exception {
        var schema = stable(EDITION);
        assertEquals(EDITION, schema.canonical());
        assertTrue(schema.novelty().isPresent());
        assertEquals(
                "edition = \"2023\";\n\nmessage A {\n  reserved a;\n  reserved b;\n}\n",
                stable("edition = '2023'; message A { reserved a, b; }").canonical());
    }

    @Test
    void featuresDecideHowRecordsAreWritten() throws Exception {
        var schema = parse(EDITION);
        translates(schema, "{\"cents\":0,\"item\":{\"name\":\"a\"},\"ids\":[1,2]}", "0010001b0a01611c20012002");
        assertEquals("00", HexFormat.of().formatHex(schema.encode("{\"count\":0}", Optional.empty())));
        refused(schema, "001b1c", "name");
        refused(schema, "001b0a0161", "must be closed");
        refused(schema, "00" + "33".repeat(10_000), "limit is 100 levels");
    }

    private static void refused(ParsedSchema schema, String hex, String reason) {
        var message = String.valueOf(
                assertThrows(SchemaException.class, () -> decode(schema, hex)).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void anEditionIsComparedByWhatItsFeaturesMean() throws Exception {
        var delimited = "[features.message_encoding = DELIMITED]";
        var text = "edition = '2023'; import 'b'; message A { B b = 1 %s; }";
        var proto3 = withImport(PROTO3 + "import 'b'; message A { B b = 1; }", "int32");
        assertEquals(List.of(), rules(withImport(text.formatted(""), "int32"), proto3));
        var writer = withImport(text.formatted(delimited), "int32");
        assertEquals(List.of("A.b FIELD_KIND_CHANGED"), rules(proto3, writer));
        assertEquals(
                List.of("A.b.n FIELD_TYPE_CHANGED"), rules(withImport(text.formatted(delimited), "float"), writer));
    }

    private static ParsedSchema withImport(String text, String type) throws SchemaException {
        var imported = new SchemaSource.Reference("b", PROTO3 + "message B { " + type + " n = 1; }");
        return ProtobufSchema.parse(new SchemaSource(text, List.of(imported)));
    }

    private static List<String> rules(ParsedSchema reader, ParsedSchema writer) throws SchemaException {
        return reader.obstaclesToReading(writer).stream()
                .map(one -> one.path() + " " + one.rule())
                .toList();
    }

    @Test
    void aDescriptorKeepsOnlyTheStandardFeatures() throws Exception {
        var schema = parse("edition = '2023'; option features.enum_type = CLOSED;");
        var file = descriptor(schema);
        var custom = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.fromHex("0801"))
                .build();
        file.getOptionsBuilder()
                .getFeaturesBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(1001, custom).build());
        assertEquals(schema.serialized(), parse(file).serialized());
    }
}
