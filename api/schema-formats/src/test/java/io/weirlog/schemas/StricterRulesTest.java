package io.weirlog.schemas;

import static io.weirlog.schemas.SchemaFormat.AVRO;
import static io.weirlog.schemas.SchemaFormat.JSON;
import static io.weirlog.schemas.SchemaFormat.PROTOBUF;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.schemas.parser.SchemaParser;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The changes that Confluent's registry allows, and Weirlog refuses. Single quotes stand for double ones.
class StricterRulesTest {
    private static final String PROTO3 = "syntax = 'proto3'; ";

    private static ParsedSchema parse(SchemaFormat format, String text) throws SchemaException {
        var library = PROTO3 + "package %s; message Money { %s cents = 1; }";
        var references = List.of(
                new SchemaSource.Reference("old", library.formatted("v1", "int64")),
                new SchemaSource.Reference("new", library.formatted("v2", "int64")),
                new SchemaSource.Reference("broken", library.formatted("v3", "string")));
        return SchemaParser.parse(
                format, new SchemaSource(text.replace('\'', '"'), format == PROTOBUF ? references : List.of()));
    }

    private static String rules(List<Incompatibility> obstacles) {
        return obstacles.stream().map(Incompatibility::rule).distinct().collect(Collectors.joining(" "));
    }

    private static void refuses(SchemaFormat format, String rule, String writer, String reader) throws SchemaException {
        assertEquals(rule, rules(parse(format, reader).obstaclesToReading(parse(format, writer))), reader);
    }

    @Test
    void protobuf() throws SchemaException {
        refuses(PROTOBUF, "MESSAGE_MOVED", "message A {} message B {}", "message A {} message New {} message B {}");
        var price = PROTO3 + "import '%s'; message A { %s.Money price = 1; }";
        refuses(PROTOBUF, "FIELD_TYPE_CHANGED", price.formatted("old", "v1"), price.formatted("new", "v2"));

        var field = "message A { %s a = 1; } message B {} enum E { X = 0; } enum F { Y = 0; }";
        refuses(PROTOBUF, "FIELD_TYPE_CHANGED", field.formatted("optional bytes"), field.formatted("optional string"));
        refuses(PROTOBUF, "FIELD_TYPE_CHANGED", field.formatted("optional E"), field.formatted("optional F"));
        refuses(PROTOBUF, "FIELD_NO_LONGER_REPEATED", field.formatted("repeated B"), field.formatted("optional B"));
        refuses(
                PROTOBUF,
                "REQUIRED_FIELD_ADDED",
                field.formatted("optional string"),
                field.formatted("required string"));
    }

    @Test
    void json() throws SchemaException {
        var closed = "{'type':'object','additionalProperties':false,'properties':{%s}%s}";
        var cat = closed.formatted("'kind':{'const':'cat','default':'cat'}%s", "");
        var pets = "{'oneOf':[" + cat + "," + closed.formatted("'kind':{'const':'dog','default':'dog'}", "") + "]}";
        refuses(JSON, "BRANCHES_OVERLAP", pets.formatted(""), pets.formatted(",'lives':{'type':'integer'}"));

        var empty = closed.formatted("", "");
        refuses(JSON, "REQUIRED_ADDED", empty, closed.formatted("'a':{'default':1}", ",'required':['a']"));
        refuses(JSON, "FORMAT_CHANGED", "{'type':'string'}", "{'type':'string','format':'date'}");
        refuses(JSON, "NOT_JUDGED", "{}", "{'if':{'minimum':1},'then':{'maximum':2},'contains':{'type':'null'}}");
        refuses(JSON, "PROPERTY_NAMES_NARROWED", "{}", "{'propertyNames':{'maxLength':3}}");
    }

    @Test
    void avro() throws SchemaException {
        var symbols = "['null',{'type':'enum','name':'%s','symbols':['A']}]";
        refuses(AVRO, "MISSING_UNION_BRANCH", symbols.formatted("a.E"), symbols.formatted("b.E"));

        var record = "{'type':'record','name':'%s','fields':[%s]}";
        var empty = record.formatted("R", "");
        refuses(
                AVRO,
                "FIELD_WITHOUT_DEFAULT",
                empty,
                record.formatted("R", "{'name':'a','type':'int','default':null}"));

        var list = record.formatted("a.R", "{'name':'next','type':['null','a.R']},{'name':'n','type':'long'}");
        var narrow = list.replace("long", "int");
        refuses(AVRO, "TYPE_MISMATCH", list, "[" + narrow + "," + list.replace("a.R", "b.R") + "]");
    }
}
