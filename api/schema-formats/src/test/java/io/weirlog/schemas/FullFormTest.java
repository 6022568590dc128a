package io.weirlog.schemas;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.schemas.parser.SchemaParser;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Zero values and Kafka Connect's decimals. Single quotes stand for double ones.
class FullFormTest {
    private static final String DECIMAL = """
        {'type':'string','title':'org.apache.kafka.connect.data.Decimal','connect.type':'bytes',
         'connect.parameters':{'scale':'2','connect.decimal.precision':'5'}}""";

    private final ParsedSchema prices = parse(SchemaFormat.PROTOBUF, """
        syntax = 'proto3'; import 'confluent/type/decimal.proto'; import 'google/protobuf/any.proto';
        message P {
          confluent.type.Decimal net = 1 [(confluent.field_meta) = {
            params: [{key: 'precision', value: '5'}, {key: 'scale', value: '2'}]}];
          oneof more { List list = 2; google.protobuf.Any any = 3; }
        }
        message List { repeated confluent.type.Decimal all = 1; map<string, confluent.type.Decimal> named = 2; }
        """);

    private final ParsedSchema rows = parse(SchemaFormat.JSON, """
        {'properties':{'net':{'oneOf':[{'type':'null'},{'$ref':'#/definitions/d'}]},
          'all':{'items':{'$ref':'#/definitions/d'}},'named':{'additionalProperties':{'$ref':'#/definitions/d'}},
          'either':{'anyOf':[{'type':'string'},{'$ref':'#/definitions/d'}]}},'definitions':{'d':%s}}
        """.formatted(DECIMAL));

    FullFormTest() throws SchemaException {}

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static ParsedSchema parse(SchemaFormat format, String text) throws SchemaException {
        return SchemaParser.parse(format, SchemaSource.of(json(text)));
    }

    private static byte[] encode(ParsedSchema schema, String text) throws SchemaException {
        return schema.encode(json(text), Optional.empty());
    }

    /// Both forms must give the same record.
    private static void forms(ParsedSchema schema, String plain, String full) throws SchemaException {
        var bytes = encode(schema, plain);
        assertEquals(json(plain), schema.decode(ByteBuffer.wrap(bytes), 1 << 16));
        assertEquals(json(full), schema.decodeInFull(ByteBuffer.wrap(bytes), 1 << 16));
        assertArrayEquals(bytes, encode(schema, full));
    }

    private static void refused(String words, Executable call) {
        var message = String.valueOf(assertThrows(SchemaException.class, call).getMessage());
        assertTrue(message.contains(words), message);
    }

    @Test
    void zeroValuesAreShownAndAbsentFieldsAreNot() throws SchemaException {
        var schema = parse(SchemaFormat.PROTOBUF, """
            syntax = 'proto3'; enum State { NEW = 0; }
            message O { bool paid = 1; int32 cents = 2; State state = 3; optional int32 tip = 4; O next = 5; }
            """);
        var zeros = "'paid':false,'cents':0,'state':'NEW'";
        forms(schema, "{'next':{}}", "{" + zeros + ",'next':{" + zeros + "}}");
    }

    @Test
    void protobufShowsAndTakesDecimalsAtAnyDepth() throws SchemaException {
        var message = "{'value':'BOI=','precision':4,'scale':2}";
        forms(prices, "{'net':" + message + "}", "{'net':'12.50'}");
        forms(
                prices,
                "{'list':{'all':[{'value':'+w==','precision':1,'scale':20}],'named':{'<a>':" + message + "}}}",
                "{'list':{'all':['-0.00000000000000000005'],'named':{'<a>':'12.50'}}}");
        forms(
                prices,
                "{'net':" + message + ",'any':{'@type':'x/P','net':" + message + "}}",
                "{'net':'12.50','any':{'@type':'x/P','net':'12.50'}}");
        assertArrayEquals(encode(prices, "{'net':'12.50'}"), encode(prices, "{'net':12.5}"));
        refused("P.net: the decimal allows 3 digits before the point and 2", () -> encode(prices, "{'net':12.505}"));
        refused("cannot hold 1000", () -> encode(prices, "{'net':'1000'}"));
        refused("P.list.all[0]: the decimal allows", () -> encode(prices, "{'list':{'all':[1e999999]}}"));
    }

    @Test
    void aDecimalThatIsTooLongOrAmbiguousStaysAMessage() throws SchemaException {
        for (var rest : List.of("'precision':4,'scale':2000000000", "'precision':3,'scale':2")) {
            var record = "{'net':{'value':'BOI='," + rest + "}}";
            forms(prices, record, record);
        }
        var wide = encode(prices, "{'list':{'all':[{'scale':1000}]}}");
        refused("the limit is 500 characters", () -> prices.decodeInFull(ByteBuffer.wrap(wide), 500));
    }

    @Test
    void jsonShowsAndTakesDecimalsAsNumbers() throws SchemaException {
        forms(
                rows,
                "{'n\\u0065t':'BOI=','x':['BOI=',1.50,{}],'all':['+w==','AA=='],'named':{'a\\'':'BOI='},'either':'BOI='}",
                "{'n\\u0065t':12.50,'x':['BOI=',1.50,{}],'all':[-0.05,0.00],'named':{'a\\'':12.50},'either':'BOI='}");
        forms(rows, "{'net':null,'all':['?','']}", "{'net':null,'all':['?','']}");
        assertEquals(json("{'net':'BOI='}"), new String(encode(rows, "{'net': 1.25e1}"), StandardCharsets.UTF_8));
        refused("$.all[1]: the decimal allows 3 digits", () -> encode(rows, "{'all':[1,0.001]}"));
        var wide = encode(parse(SchemaFormat.JSON, "true"), "'AQ=='");
        var scaled = parse(SchemaFormat.JSON, DECIMAL.replace("'2'", "'900'"));
        refused("the limit is 500 characters", () -> scaled.decodeInFull(ByteBuffer.wrap(wide), 500));
    }
}
