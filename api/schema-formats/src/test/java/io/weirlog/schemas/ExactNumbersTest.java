package io.weirlog.schemas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.schemas.parser.SchemaParser;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each case is a record with the one field `n`. Single quotes stand for double ones.
class ExactNumbersTest {
    private static final String DECIMAL = "{'type':'bytes','logicalType':'decimal','precision':38,'scale':18}";

    private static ParsedSchema schema(SchemaFormat format, String type) throws SchemaException {
        var text = switch (format) {
            case AVRO -> "{'type':'record','name':'R','fields':[{'name':'n','type':" + type + "}]}";
            case JSON -> "{'properties':{'n':" + type + "}}";
            case PROTOBUF -> """
                syntax = 'proto3'; import 'google/protobuf/wrappers.proto'; import 'google/protobuf/struct.proto';
                import 'google/protobuf/duration.proto'; import 'google/protobuf/any.proto';
                message R { %s n = 1; } message Inner { float some_size = 1; } enum E { A = 0; }
                """.formatted(type);
        };
        return SchemaParser.parse(format, SchemaSource.of(text.replace('\'', '"')));
    }

    private static String record(String value) {
        return "{\"n\":" + value.replace('\'', '"') + "}";
    }

    private static String readBack(ParsedSchema schema, String value) throws SchemaException {
        return schema.decode(ByteBuffer.wrap(schema.encode(record(value), Optional.empty())), 1 << 16);
    }

    @Test
    void anAvroDecimalKeepsAllDigitsOfANumber() throws SchemaException {
        for (var type : List.of(DECIMAL, "['null'," + DECIMAL + "]")) {
            var schema = schema(SchemaFormat.AVRO, type);
            assertEquals(record("'1.000000000000000001'"), readBack(schema, "1.000000000000000001"));
            assertEquals(record("'9999999999999999.990000000000000000'"), readBack(schema, "9999999999999999.99"));
            assertEquals(record("'0.123456789012345678'"), readBack(schema, "123456789012345678e-18"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        AVRO     | 'double'                    | -0.0                   | -0.0
        AVRO     | 'double'                    | 0.10000000000000001    | 0.1
        AVRO     | 'double'                    | 9223372036854776000    | 9.223372036854776E18
        AVRO     | 'float'                     | 0.10000000149011612    | 0.1
        AVRO     | 'float'                     | 7.038531E-26           | 7.038530691851209E-26
        PROTOBUF | double                      | -0.0                   | -0.0
        PROTOBUF | float                       | '-0.0'                 | -0.0
        PROTOBUF | float                       | 7.038531E-26           | 7.038531E-26
        PROTOBUF | double                      | 5e-324                 | 4.9E-324
        PROTOBUF | double                      | '-Infinity'            | '-Infinity'
        PROTOBUF | uint64                      | 18446744073709551615   | '18446744073709551615'
        PROTOBUF | sint64                      | -9.223372036854775807e18 | '-9223372036854775807'
        PROTOBUF | float                       | [0.5]                  | 0.5
        PROTOBUF | E                           | '7'                    | 7
        PROTOBUF | google.protobuf.Value       | [1.5,'1e400',null]     | [1.5,'1e400',null]
        PROTOBUF | google.protobuf.Duration    | '1.0000000010s'        | '1.000000001s'
        JSON     | {'minimum':1,'type':'integer'} | 18446744073709551616 | 18446744073709551616
        JSON     | {'exclusiveMinimum':1}      | 1.000000000000000001   | 1.000000000000000001
        """)
    void aNumberThatFitsComesBack(SchemaFormat format, String type, String given, String shown) throws SchemaException {
        assertEquals(record(shown), readBack(schema(format, type), given));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        AVRO     | 'float'                     | 16777217               | R.n: 16777217
        AVRO     | 'float'                     | 1e-50                  | R.n: 1e-50
        AVRO     | 'double'                    | 9007199254740993       | R.n: 9007199254740993
        AVRO     | 'double'                    | 1e400                  | R.n: 1e400
        AVRO     | 'double'                    | 1e99999999999          | R.n: 1e99999999999
        AVRO     | 'long'                      | 9223372036854775808    | R.n: expected a long of 64 bits, found 9223372036854775808
        AVRO     | {'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | 1.000000000000000001 | R.n: the decimal allows
        PROTOBUF | int32                       | 2147483648             | R.n: 2147483648
        PROTOBUF | repeated uint32             | [1,-1]                 | R.n[1]: -1
        PROTOBUF | int64                       | '1.5'                  | R.n: 1.5
        PROTOBUF | E                           | 4294967296             | R.n: 4294967296
        PROTOBUF | E                           | '4294967296'           | R.n: 4294967296
        PROTOBUF | float                       | [16777217]             | R.n[0]: 16777217
        PROTOBUF | repeated float              | [[16777217]]           | R.n[0][0]: 16777217
        PROTOBUF | google.protobuf.FloatValue  | [16777217]             | R.n[0]: 16777217
        PROTOBUF | google.protobuf.Duration    | ['1.0000000001s']      | R.n[0]: 1.0000000001s
        PROTOBUF | map<int32,bool>             | {'2147483648':true}    | R.n.2147483648: 2147483648
        PROTOBUF | float                       | 3.402824e38            | R.n: 3.402824e38
        PROTOBUF | double                      | 1e-400                 | R.n: 1e-400
        PROTOBUF | Inner                       | {'someSize':16777217}  | R.n.someSize: 16777217
        PROTOBUF | google.protobuf.Any         | {'some_size':16777217,'@type':'x/Inner'} | R.n.some_size: 16777217
        PROTOBUF | google.protobuf.FloatValue  | 16777217               | R.n: 16777217
        PROTOBUF | google.protobuf.Struct      | {'a':[9007199254740993]} | R.n.a[0]: 9007199254740993
        PROTOBUF | google.protobuf.Duration    | '1.0000000001s'        | R.n: 1.0000000001s
        JSON     | {'maximum':100,'type':'integer'} | 18446744073709551616 | $.n
        JSON     | {'exclusiveMinimum':0,'type':'integer'} | -18446744073709551615 | $.n
        JSON     | {'multipleOf':0.01}         | 1.000000000000000001   | $.n
        JSON     | {'multipleOf':2}            | 9007199254740993       | $.n
        """)
    void aNumberThatDoesNotFitIsRefusedByName(SchemaFormat format, String type, String given, String words)
            throws SchemaException {
        var schema = schema(format, type);
        var refusal = assertThrows(SchemaException.class, () -> schema.encode(record(given), Optional.empty()));
        assertTrue(String.valueOf(refusal.getMessage()).contains(words), refusal::getMessage);
    }

    @Test
    void aClosedEnumTakesOnlyTheNumbersOfItsValues() throws SchemaException {
        var schema = SchemaParser.parse(
                SchemaFormat.PROTOBUF, SchemaSource.of("message R { optional E n = 1; } enum E { A = 1; }"));
        assertEquals(record("'A'"), readBack(schema, "1"));
        for (var number : List.of("7", "'7'")) {
            var refusal = assertThrows(SchemaException.class, () -> readBack(schema, number));
            assertEquals("R.n: 7 is no value of the enum E", refusal.getMessage());
        }
    }

    @Test
    void onlyAFractionIsRoundedAndOnlyIfThatIsAllowed() throws SchemaException {
        var rounding = Set.of(Leniency.ROUND_FRACTIONS);
        for (var schema : List.of(schema(SchemaFormat.AVRO, "'float'"), schema(SchemaFormat.PROTOBUF, "float"))) {
            var refusal = assertThrows(SchemaException.class, () -> readBack(schema, "3.14159265359"));
            assertEquals(
                    "R.n: 3.14159265359 has too many digits for a float, which holds 3.1415927", refusal.getMessage());
            assertEquals(Optional.of(Leniency.ROUND_FRACTIONS), refusal.remedy());
            var rounded = schema.encode(record("3.14159265359"), Optional.empty(), rounding);
            assertEquals(record("3.1415927"), schema.decode(ByteBuffer.wrap(rounded), 100));
            for (var number : List.of("16777217", "1e-50", "1e39")) {
                var lost = assertThrows(
                        SchemaException.class, () -> schema.encode(record(number), Optional.empty(), rounding));
                assertEquals(Optional.empty(), lost.remedy());
            }
        }
    }

    @Test
    void eachPrintedFloatAndDoubleIsHeld() {
        var random = new Random(7);
        for (int i = 0; i < 2_000; i++) {
            float single = Float.intBitsToFloat(random.nextInt(1, 0x7f80_0000));
            double wide = Double.longBitsToDouble(random.nextLong(1, 0x7ff0L << 48));
            for (var text : List.of(Float.toString(single), Double.toString(single), digits(single, 9))) {
                assertEquals(single, Numbers.floating(text, true, false), text);
            }
            for (var text : List.of(Double.toString(wide), digits(wide, 17), digits(wide, 25))) {
                assertEquals(wide, Numbers.floating(text, false, false), text);
            }
        }
    }

    private static String digits(double value, int count) {
        return new BigDecimal(value, new MathContext(count, RoundingMode.HALF_EVEN)).toString();
    }
}
