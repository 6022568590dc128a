package io.weirlog.schemas.protobuf;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whenever a pair is called compatible, Google's library reads the writer's records with the reader's descriptor.
class ProtobufPairsTest {
    @Test
    void compatibleReadersReadTheWritersRecords() throws Exception {
        check(Integer.getInteger("weirlog.schemas.pairs", 150));
    }

    @Test
    @Tag("long")
    void tenThousandPairsAreJudgedSoundly() throws Exception {
        check(10_000);
    }

    private static void check(int pairs) throws Exception {
        int compatible = 0;
        var rules = new TreeMap<String, Integer>();
        for (int seed = 0; seed < pairs; seed++) {
            var random = new Random(seed * 0x9E3779B97F4A7C15L);
            var schema = new RandomSchema(random);
            var sources = new ArrayList<>(List.of(schema.source()));
            while (schema.source().equals(sources.getFirst()) || random.nextBoolean()) {
                schema.mutate();
            }
            sources.add(random.nextInt(2), schema.source());
            var reader = (ProtobufSchema) ProtobufSchema.parse(sources.getFirst());
            var writer = (ProtobufSchema) ProtobufSchema.parse(sources.getLast());
            var obstacles = reader.obstaclesToReading(writer);
            obstacles.forEach(obstacle -> rules.merge(obstacle.rule(), 1, Integer::sum));
            if (obstacles.isEmpty()) {
                compatible++;
                assertDoesNotThrow(
                        () -> read(
                                reader.descriptor().getMessageTypes(),
                                writer.descriptor().getMessageTypes(),
                                random),
                        "seed " + seed + ": " + sources);
            }
        }
        System.out.println("Protobuf: " + compatible + " of " + pairs + " pairs are compatible; " + rules);
        assertTrue(compatible > pairs / 4 && compatible < pairs * 3 / 4, compatible + " of " + pairs);
    }

    private static void read(List<Descriptor> readers, List<Descriptor> writers, Random random) throws IOException {
        for (var writer : writers) {
            if (!writer.getOptions().getMapEntry()) {
                // Deserializers turn the indexes into a name with the writer's schema. Some rely on a top-level index.
                var reader = writer.getContainingType() == null
                        ? readers.get(writer.getIndex())
                        : readers.stream()
                                .filter(type -> type.getName().equals(writer.getName()))
                                .findFirst()
                                .orElseThrow();
                assertEquals(writer.getFullName(), reader.getFullName());
                for (int i = 0; i < 4; i++) {
                    var written = RandomSchema.record(writer, random, 2);
                    compare(DynamicMessage.parseFrom(reader, written.toByteString()), written);
                }
                read(reader.getNestedTypes(), writer.getNestedTypes(), random);
            }
        }
    }

    /// Parsers skip what they do not understand, so each value of a shared field must also arrive.
    private static void compare(Message read, Message written) {
        written.getAllFields().forEach((writer, value) -> {
            var reader = read.getDescriptorForType().findFieldByNumber(writer.getNumber());
            if (reader == null
                    || (reader.getType() == FieldDescriptor.Type.ENUM
                            && reader.getEnumType().isClosed())) {
                return;
            }
            var expected = values(value);
            var actual = values(read.getField(reader));
            assertFalse(read.getUnknownFields().hasField(reader.getNumber()), reader.getFullName());
            assertTrue(reader.isRepeated() || !reader.hasPresence() || read.hasField(reader), reader.getFullName());
            assertEquals(expected.size(), actual.size(), reader.getFullName());
            for (int i = 0; i < expected.size(); i++) {
                if (expected.get(i) instanceof Message nested) {
                    compare((Message) actual.get(i), nested);
                } else if (reader.getType() == writer.getType() && reader.getType() != FieldDescriptor.Type.ENUM) {
                    assertEquals(expected.get(i), actual.get(i), reader.getFullName());
                } else if (expected.get(i) instanceof Integer small
                        && small >= 0
                        && actual.get(i) instanceof Number number) {
                    assertEquals(small.longValue(), number.longValue(), reader.getFullName());
                }
            }
        });
    }

    private static List<?> values(Object value) {
        return value instanceof List<?> list ? list : List.of(value);
    }
}
