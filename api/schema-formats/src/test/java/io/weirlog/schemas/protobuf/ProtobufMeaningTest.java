package io.weirlog.schemas.protobuf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaFormat;
import io.weirlog.schemas.SchemaSource;
import io.weirlog.schemas.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProtobufMeaningTest {
    private static final int SEEDS = Integer.getInteger("weirlog.schemas.pairs", 30);
    private static final String PROTO3 = "syntax = 'proto3'; ";

    /// A declaration. Only a message has members.
    private record Member(String text, List<Member> members) {
        boolean isMessage() {
            return text.startsWith("message");
        }

        Member shuffled(Random random) {
            var mixed = new ArrayList<>(
                    members.stream().map(one -> one.shuffled(random)).toList());
            if (random.nextBoolean()) {
                Collections.shuffle(mixed, random);
            }
            return new Member(text, mixed);
        }

        String print() {
            var body = members.stream().map(Member::print).collect(Collectors.joining("\n"));
            return text + (isMessage() ? " {" + body + "}" : body);
        }

        /// Returns the index of each message, by its name.
        Map<String, Integer> indexes(boolean countsMaps) {
            var indexes = new TreeMap<String, Integer>();
            int index = 0;
            for (var member : members) {
                if (member.isMessage()) {
                    indexes.put(member.text(), index++);
                    indexes.putAll(member.indexes(countsMaps));
                } else if (countsMaps && member.text().startsWith("map")) {
                    index++;
                }
            }
            return indexes;
        }
    }

    private static Member message(String name, int depth, Random random) {
        var members = new ArrayList<Member>();
        for (int i = 3 + random.nextInt(3); i > 0; i--) {
            var text = switch (random.nextInt(4)) {
                case 0 -> "oneof o%d { bool a%<d = 2%<d; string b%<d = 1%<d; }";
                case 1 -> "optional int64 f%d = %<d;";
                case 2 -> "enum E%d { X%<d = 0; Y%<d = 1; }";
                default -> "map<string, int32> m%d = %<d;";
            };
            members.add(new Member(text.formatted(i), List.of()));
        }
        for (int i = depth == 0 ? 0 : random.nextInt(3); i > 0; i--) {
            members.add(message(name + i, depth - 1, random));
        }
        return new Member("message " + name, members);
    }

    /// Wire prints fields, then oneofs, then nested types, as Confluent's Java client does.
    private static SchemaSource byWire(SchemaSource source) {
        var text =
                ProtoParser.Companion.parse(Location.get("sent"), source.text()).toSchema();
        return new SchemaSource(text, source.references());
    }

    private static SchemaSource asDescriptor(SchemaSource source) throws SchemaException {
        return new SchemaSource(ProtobufSchema.parse(source).serialized().orElseThrow(), source.references());
    }

    private static List<Integer> alike(List<Member> files, Member own, Function<Member, Object> view) {
        return IntStream.range(0, files.size())
                .filter(version -> view.apply(files.get(version)).equals(view.apply(own)))
                .boxed()
                .toList();
    }

    /// The versions differ only in order. A client finds exactly those in which its indexes name the same messages.
    @Test
    void aVersionIsFoundInEveryOrderThatKeepsTheIndexes() throws Exception {
        int reordered = 0;
        int onlyByMaps = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed * 0x9E3779B97F4A7C15L);
            var first = new Member(PROTO3, List.of(message("A", 1, random), message("B", random.nextInt(3), random)));
            var files =
                    IntStream.range(0, 5).mapToObj(_ -> first.shuffled(random)).toList();
            var subject = new Subject(SchemaFormat.PROTOBUF);
            for (var file : files) {
                subject.add(SchemaSource.of(file.print()));
            }
            for (int version = 0; version < files.size(); version++) {
                var stored = subject.fetch(version);
                var forTexts = alike(files, files.get(version), file -> file.indexes(false));
                var forDescriptors = alike(files, files.get(version), file -> file.indexes(true));
                assertEquals(forTexts, subject.lookUp(byWire(stored)), "seed " + seed + ": " + stored);
                assertEquals(
                        forDescriptors.stream().filter(forTexts::contains).toList(),
                        subject.lookUp(asDescriptor(stored)),
                        "seed " + seed + ": " + stored);
                reordered += ProtobufSchema.parse(byWire(stored)).canonical().equals(stored.text()) ? 0 : 1;
                onlyByMaps += forDescriptors.containsAll(forTexts) ? 0 : 1;
            }
        }
        assertTrue(reordered > SEEDS && onlyByMaps > 0, reordered + " and " + onlyByMaps);
    }

    @Test
    void aChangeOfTheSchemaOrItsImportIsNeverEqual() throws Exception {
        int changed = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var schema = new RandomSchema(new Random(seed * 0x9E3779B97F4A7C15L));
            var subject = new Subject(SchemaFormat.PROTOBUF);
            subject.add(schema.source());
            var before = ProtobufSchema.parse(schema.source());
            assertEquals(List.of(0), subject.lookUp(byWire(subject.fetch(0))), "seed " + seed);
            for (int i = 0; i < 4; i++) {
                schema.mutate();
                var after = ProtobufSchema.parse(schema.source());
                if (!after.obstaclesToReading(before).isEmpty()
                        || !before.obstaclesToReading(after).isEmpty()) {
                    assertEquals(List.of(), subject.lookUp(schema.source()), "seed " + seed);
                    changed++;
                }
            }
        }
        assertTrue(changed > SEEDS, changed + " changes");
    }

    private static boolean finds(String sent, String stored) throws SchemaException {
        return ProtobufSchema.parse(SchemaSource.of(sent))
                .matcher(false)
                .test(ProtobufSchema.parse(SchemaSource.of(stored)).meaning());
    }

    @Test
    void aTextThatNoClientHasReorderedKeepsBothCountings() throws SchemaException {
        var mapFirst = PROTO3 + "message A { map<bool, bool> m = 1; message B {} message C {} }";
        var mapLast = PROTO3 + "message A { message B {} message C {} map<bool, bool> m = 1; }";
        assertTrue(finds(mapFirst, mapLast));
        assertFalse(finds(mapLast, mapFirst));
        assertFalse(finds(mapLast.replace(" m =", " roadmap_entry ="), mapFirst.replace(" m =", " roadmap_entry =")));
        var entryLast = PROTO3 + "message A { repeated MEntry m = 1; message B {} message C {}"
                + " message MEntry { option map_entry = true; bool key = 1; bool value = 2; } }";
        assertTrue(finds(entryLast, mapFirst), "only Java writes an entry out, and it counts the text's messages");
    }

    @Test
    void anEntryThatIsWrittenOutCountsUnlessTheClientNormalizes() throws SchemaException {
        var file = PROTO3 + "message A { %s message B {} message C {} }";
        var entry = "message MEntry { option map_entry = true; bool key = 1; bool value = 2; }";
        var sent = file.formatted("bool n = 2; repeated MEntry m = 1;" + entry);
        var abbreviated = file.formatted("map<bool, bool> m = 1; bool n = 2;");
        assertTrue(finds(sent, file.formatted(entry + "repeated MEntry m = 1; bool n = 2;")));
        assertFalse(finds(sent, abbreviated));
        assertFalse(finds(abbreviated, sent));
        var normalizing = ProtobufSchema.parse(SchemaSource.of(sent)).matcher(true);
        assertTrue(normalizing.test(
                ProtobufSchema.parse(SchemaSource.of(abbreviated)).meaning()));
        assertFalse(normalizing.test(ProtobufSchema.parse(SchemaSource.of(sent)).meaning()));
    }

    @Test
    void defaultsAndOptionsCount() throws SchemaException {
        assertFalse(finds("enum E { X = 0; Y = 1; }", "enum E { Y = 1; X = 0; }"));
        var field = "message A { optional int32 a = 1 %s; }";
        for (var option : List.of("[default = 1]", "[json_name = 'b']", "[deprecated = true]")) {
            assertFalse(finds(field.formatted(option), field.formatted("")), option);
        }
    }
}
