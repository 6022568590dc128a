package io.weirlog.schemas.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonRulesTest {
    /// Each line has a narrow schema, a wider one that reads it, and the first obstacle of the other direction.
    private static final String CHANGES = """
            {'type':'integer'} | {'type':'number'} | $ TYPE_NARROWED
            {'type':'string'} | {'type':['null','string']} | $ TYPE_NARROWED
            false | true | $ TYPE_NARROWED
            {'type':'string','title':'a'} | {'type':'string','description':'b','default':'c','x-own':1} | none
            {'const':1.0} | {'enum':[1,2]} | $ ENUM_NARROWED
            {'enum':['a']} | {'type':'string','maxLength':1,'pattern':'a'} | $ ENUM_ADDED
            {'enum':[true,false]} | {'type':'boolean'} | none
            {'enum':[1,2],'minimum':2} | {'enum':[1,2]} | $ VALUE_REJECTED
            {'exclusiveMinimum':0} | {'minimum':0} | $ BOUND_NARROWED
            {'type':'integer','exclusiveMinimum':0} | {'type':'integer','minimum':1} | none
            {'$schema':'http://json-schema.org/draft-04/schema#','maximum':1,'exclusiveMaximum':true} | {'exclusiveMaximum':1} | none
            {'maxLength':3} | {'maxLength':4} | $ BOUND_NARROWED
            {'multipleOf':0.2} | {'multipleOf':0.1} | $ MULTIPLE_CHANGED
            {'pattern':'^a'} | {} | $ PATTERN_CHANGED
            {'pattern':'^(?!a)','maxLength':1} | {'pattern':'^(?!a)'} | $ BOUND_NARROWED
            {'pattern':'^.{1,4096}$'} | {} | $ PATTERN_CHANGED
            {'enum':['a'],'pattern':'(?<!b)a'} | {'enum':['a']} | $ PATTERN_CHANGED
            {'properties':{'a':{'maximum':1}},'patternProperties':{'^(?!b)':{'minimum':0}}} | {'properties':{'a':{'maximum':2}},'patternProperties':{'^(?!b)':{'minimum':0}}} | $.a BOUND_NARROWED
            {'properties':{'a':{}},'patternProperties':{'^(?!b)':{'minimum':0}},'additionalProperties':false} | {'properties':{'a':{}},'patternProperties':{'^(?!b)':{}},'additionalProperties':false} | $.a BOUND_NARROWED
            {'properties':{'a':false},'patternProperties':{'^(?!b)':{}},'additionalProperties':false} | {'patternProperties':{'^(?!b)':{}},'additionalProperties':false} | $.a PROPERTY_REMOVED_FROM_CLOSED_OBJECT
            {'patternProperties':{'^(?!b)':{}},'additionalProperties':false} | {'properties':{'b':{}},'patternProperties':{'^(?!b)':{}},'additionalProperties':false} | $.b PROPERTY_REMOVED_FROM_CLOSED_OBJECT
            {'format':'date'} | {} | $ FORMAT_CHANGED
            {'required':['a','b']} | {'required':['b']} | $.a REQUIRED_ADDED
            {'properties':{'a':{'type':'string'}}} | {} | $.a PROPERTY_ADDED_TO_OPEN_OBJECT
            {'additionalProperties':false} | {'properties':{'a':{}},'additionalProperties':false} | $.a PROPERTY_REMOVED_FROM_CLOSED_OBJECT
            {'additionalProperties':false} | {} | $ OBJECT_CLOSED
            {'additionalProperties':{'type':'integer'}} | {'additionalProperties':{'type':'number'}} | $.* TYPE_NARROWED
            {'additionalProperties':{'type':'integer'}} | {'properties':{'a':{'type':'number'}},'additionalProperties':{'type':'integer'}} | $.a TYPE_NARROWED
            {'patternProperties':{'^a':{'maximum':1}},'additionalProperties':false} | {'patternProperties':{'^a':{'maximum':2}},'additionalProperties':false} | $.* BOUND_NARROWED
            {'dependencies':{'a':['b']}} | {} | $.b DEPENDENCY_ADDED
            {'items':{'required':['a']}} | {'items':{}} | $[*].a REQUIRED_ADDED
            {'items':[{'type':'null'}],'additionalItems':false} | {'items':[{'type':'null'},{}],'additionalItems':false} | $[1] TYPE_NARROWED
            {'uniqueItems':true} | {'uniqueItems':false} | $ UNIQUE_ITEMS_ADDED
            {'type':'string'} | {'oneOf':[{'type':'null'},{'type':'string'}]} | $ TYPE_NARROWED
            {'type':['null','string']} | {'anyOf':[{'type':'null'},{'type':'string'}]} | none
            {'oneOf':[{'type':'null'},{'type':'object','required':['a']}]} | {'oneOf':[{'type':'object'},{'type':'null'}]} | $.a REQUIRED_ADDED
            {'anyOf':[{'type':'null'},{'type':'string'}]} | {'anyOf':[{'type':'null'},{'type':'string'},{'type':'array'}]} | $ BRANCH_MISSING
            {'oneOf':[{'minimum':1},{'maximum':2}]} | {'anyOf':[{'minimum':1},{'maximum':2}]} | $ BRANCHES_OVERLAP
            {'type':'object','required':['k'],'oneOf':[{'properties':{'k':{'const':1}}}]} | {'type':'object','required':['k'],'oneOf':[{'properties':{'k':{'const':2}}},{'properties':{'k':{'const':1}}}]} | $ BRANCH_MISSING
            {'allOf':[{'required':['a']},{'required':['b']}]} | {'required':['a','b']} | none
            {'properties':{'next':{'$ref':'#'},'v':{'maximum':1}}} | {'properties':{'next':{'$ref':'#'},'v':{'maximum':2}}} | $.v BOUND_NARROWED
            {'not':{'type':'null'}} | {} | $ NOT_WIDENED
            {'if':{'minimum':1},'then':{'maximum':2},'maxLength':1} | {'if':{'minimum':1,'title':''},'then':{'maximum':2}} | $ BOUND_NARROWED
            {'if':{'minimum':1},'then':{'maximum':2}} | {} | $ NOT_JUDGED
            """;

    static ParsedSchema parse(String text) throws SchemaException {
        return JsonSchema.parse(SchemaSource.of(text.replace('\'', '"')));
    }

    @Test
    void everydayChangesAreJudgedInBothDirections() throws SchemaException {
        for (var line : CHANGES.lines().toList()) {
            String[] cells = line.split(" \\| ", -1);
            var narrow = parse(cells[0]);
            var wide = parse(cells[1]);
            assertEquals(List.of(), wide.obstaclesToReading(narrow), line);
            var first = narrow.obstaclesToReading(wide).stream().findFirst();
            assertEquals(
                    cells[2],
                    first.map(found -> found.path() + " " + found.rule()).orElse("none"),
                    line);
        }
    }

    @Test
    void generatorsMayBeSloppyOrRoundabout() throws SchemaException {
        var plain = parse("{'type':'object','required':['a']}");
        for (var text : List.of(
                "{'type':'object','required':['a','a'],'examples':{'a':1},'deprecated':'use b','description':null}",
                "{'anyOf':[{'not':{}},{'type':'object','required':['a']}]}")) {
            assertEquals(List.of(), plain.obstaclesToReading(parse(text)), text);
            assertEquals(List.of(), parse(text).obstaclesToReading(plain), text);
        }
    }

    @Test
    void patternsHaveTheSpacesAndLineEndsOfEcmaScript() throws SchemaException {
        for (var pattern : List.of("^\\\\S+$", "^[^\\\\s]+$", "^[\\\\S]+$", "^.+$")) {
            var reader = parse("{'pattern':'" + pattern + "'}");
            assertEquals(List.of(), reader.obstaclesToReading(parse("{'const':'a-é'}")), pattern);
            var writer = parse("{'const':'a\\u2028b'}");
            assertFalse(reader.obstaclesToReading(writer).isEmpty(), pattern);
        }
    }

    @Test
    void aNewPropertyInAnOpenObjectComesWithAdvice() throws SchemaException {
        var found = parse("{'properties':{'a':{'type':'string'}}}").obstaclesToReading(parse("{}"));
        assertTrue(found.getFirst().detail().contains("\"additionalProperties\": false"), found::toString);
    }

    @Test
    void aProofThatReliedOnAFailedGoalIsForgotten() throws SchemaException {
        String definitions = "'definitions':{'a':{'properties':{'b':{'$ref':'#/definitions/b'},'v':{'maximum':%d}}},"
                + "'b':{'properties':{'a':{'$ref':'#/definitions/a'}}}}}";
        var writer =
                parse("{'type':'object','properties':{'x':{'$ref':'#/definitions/a'},'y':{'$ref':'#/definitions/b'}},"
                        + definitions.formatted(2));
        var reader = parse(
                "{'anyOf':[{'properties':{'x':{'$ref':'#/definitions/a'}}},{'properties':{'y':{'$ref':'#/definitions/b'}}}],"
                        + definitions.formatted(1));
        assertFalse(reader.obstaclesToReading(writer).isEmpty());
    }

    @Test
    void referencesResolveByNameIdAndFragment() throws SchemaException {
        String common = "{'$id':'urn:common','definitions':{'a/b c':{'$id':'#n','type':'integer'}}}".replace('\'', '"');
        for (var name : List.of("common.json", "https://schemas.invalid/v1/common.json")) {
            for (var target : List.of("common.json#n", "../v1/common.json#/definitions/a~1b%20c", "urn:common#n")) {
                String text =
                        "{\"$id\":\"https://schemas.invalid/v1/main.json\",\"items\":{\"$ref\":\"" + target + "\"}}";
                var schema =
                        JsonSchema.parse(new SchemaSource(text, List.of(new SchemaSource.Reference(name, common))));
                var inline = parse("{'items':{'type':'integer'}}");
                assertEquals(List.of(), schema.obstaclesToReading(inline), target);
                assertEquals(List.of(), inline.obstaclesToReading(schema), target);
            }
        }
    }

    @Test
    void theCanonicalTextKeepsOrderAndTheNormalizedOneDoesNot() throws SchemaException {
        var schema = parse(
                "{ 'required' : ['b', 'a'],\n 'default': {'enum': [2, 1]}, 'maximum': 1.50, 'title': 'a \\' b' }");
        assertEquals(
                "{'required':['b','a'],'default':{'enum':[2,1]},'maximum':1.50,'title':'a \\' b'}",
                schema.canonical().replace('"', '\''));
        assertEquals(
                "{'default':{'enum':[2,1]},'maximum':1.5,'required':['a','b'],'title':'a \\' b'}",
                schema.normalized().replace('"', '\''));
        assertEquals(
                parse("{'anyOf':[true,{}]}").normalized(),
                parse("{'anyOf':[{},true]}").normalized());
        assertTrue(parse("{'anyOf':[{},true],'items':{'$ref':'#/anyOf/0'}}")
                .normalized()
                .contains("[{},true]"));
    }
}
