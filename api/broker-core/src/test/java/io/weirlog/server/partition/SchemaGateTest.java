package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.BatchCheckResult.WrongRecord;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordReader;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.memory.Pool;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.v1.Record;
import io.weirlog.wire.Payload;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SchemaGateTest {
    private static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 1)), 0);

    private final SchemaGate gate = new SchemaGate();
    private final RequestMemory memory = new MemoryPlan(NodeConfig.embedded(Path.of("unused"))).of(Pool.APPEND);
    private final List<String> passed = new ArrayList<>();

    private static boolean isEven(int id) {
        return id % 2 == 0;
    }

    private static ByteString framed(int id) {
        return ByteString.copyFrom(ByteBuffer.allocate(5).putInt(1, id));
    }

    private static Record valued(int id) {
        return Record.newBuilder().setValue(framed(id)).build();
    }

    private static NamedSchemas collector(boolean keys, boolean values) {
        return new NamedSchemas(NamedSchemas.Demand.of("t", keys, values).orElseThrow());
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    }

    private List<WrongRecord> wrong(NamedSchemas named) {
        return gate.refusal(named, deadline())
                .join()
                .map(refusal -> assertInstanceOf(AppendRefusal.InvalidBatch.class, refusal)
                        .verdict()
                        .records())
                .orElse(List.of());
    }

    private static Optional<ByteString> someField(Random random) {
        return switch (random.nextInt(40)) {
            case 0 -> Optional.of(framed(2).substring(0, random.nextInt(5)));
            case 1 -> Optional.of(ByteString.copyFromUtf8("plain text"));
            case 2, 3, 4, 5 -> Optional.empty();
            case 6, 7 -> Optional.of(framed(random.nextInt()));
            default -> Optional.of(framed(random.nextInt(-3, 200) & -2));
        };
    }

    /// Returns the first record without an id, or else the first one of each odd id.
    private static List<Integer> model(List<Record> records, boolean keys, boolean values) {
        var wrong = new ArrayList<Integer>();
        var seen = new HashSet<String>();
        for (int i = 0; i < records.size(); i++) {
            var record = records.get(i);
            for (boolean key : List.of(true, false)) {
                if (!record.hasValue() || !(key ? keys && record.hasKey() : values)) {
                    continue;
                }
                var bytes = (key ? record.getKey() : record.getValue()).toByteArray();
                if (bytes.length < 5 || bytes[0] != 0) {
                    return List.of(i);
                }
                int id = ByteBuffer.wrap(bytes).getInt(1);
                if (!isEven(id) && seen.add(key + " " + id) && !wrong.contains(i)) {
                    wrong.add(i);
                }
            }
        }
        return wrong;
    }

    @Test
    void plainAndEncodedRecordsGetTheVerdictOfAModel() throws Exception {
        gate.servedBy((_, _) -> CompletableFuture.completedFuture(SchemaGateTest::isEven), Runnable::run);
        for (int seed = 0; seed < 600; seed++) {
            var random = new Random(seed);
            var records = Stream.generate(() -> {
                        var record = Record.newBuilder();
                        someField(random).ifPresent(record::setKey);
                        someField(random).ifPresent(record::setValue);
                        return record.build();
                    })
                    .limit(1 + random.nextInt(12))
                    .toList();
            boolean keys = seed % 3 != 0;
            boolean values = seed % 3 != 1;
            var batch = new RecordBatchBuilder(Compression.NONE, 256);
            records.forEach(record -> RecordCodec.append(batch, record, 1));
            var encoded = collector(keys, values);
            for (var reader = RecordReader.open(RecordBatch.of(batch.build()), 1 << 20); reader.next(); ) {
                encoded.add(reader);
            }
            var found = wrong(encoded);
            assertEquals(
                    model(records, keys, values),
                    found.stream().map(WrongRecord::index).toList(),
                    "seed " + seed);
            assertEquals(found, wrong(collector(keys, values).addAll(records)), "seed " + seed);
        }
    }

    @Test
    void theIdsOfABatchAreBounded() {
        gate.servedBy((_, _) -> CompletableFuture.completedFuture(SchemaGateTest::isEven), Runnable::run);
        var named = collector(false, true)
                .addAll(IntStream.range(0, NamedSchemas.IDS_MAX)
                        .mapToObj(i -> valued(-2 * i))
                        .toList());
        assertEquals(List.of(), wrong(named));
        var message = wrong(named.addAll(List.of(valued(2)))).getFirst().message();
        assertTrue(message.contains("record 1000 exceeds the limit of 1000"), message);
    }

    private void pass(String name, long producer, Optional<Integer> id) {
        pass(name, producer, id, false);
    }

    private void pass(String name, long producer, Optional<Integer> id, boolean startsAnywhere) {
        var batch = new RecordBatchBuilder(Compression.NONE, 128);
        batch.producer(producer, (short) 0, 0);
        RecordCodec.append(batch, valued(0), 1);
        var append = new BatchAppend(
                ID,
                Payload.of(batch.build()),
                Acks.ALL,
                Optional.empty(),
                OptionalInt.empty(),
                false,
                deadline(),
                Optional.empty(),
                Optional.empty(),
                true,
                startsAnywhere);
        var named = id.map(one -> collector(false, true).addAll(List.of(valued(one))));
        gate.pass(
                new CheckedBatch(append, "t", 1, new MemoryShare(memory, Optional.empty(), 0, 1), named),
                refusal -> passed.add(name
                        + refusal.map(why -> " " + why.getClass().getSimpleName())
                                .orElse("")));
    }

    @Test
    void aWaitingBatchHoldsUpItsOwnWriterOnly() {
        var answers = new ArrayList<CompletableFuture<IntPredicate>>();
        gate.servedBy(
                (_, ids) -> {
                    if (ids[0] == 0) {
                        return CompletableFuture.completedFuture(SchemaGateTest::isEven);
                    }
                    answers.add(new CompletableFuture<>());
                    return answers.getLast();
                },
                Runnable::run);
        pass("new", 1, Optional.of(2));
        pass("known", 1, Optional.of(0));
        pass("wrong", 1, Optional.of(3));
        pass("unanswered", 1, Optional.of(4));
        pass("free", 1, Optional.empty());
        pass("other", 2, Optional.of(0));
        answers.get(2).completeExceptionally(new IllegalStateException("away"));
        answers.get(1).complete(SchemaGateTest::isEven);
        assertEquals(List.of("other"), passed);
        answers.get(0).complete(SchemaGateTest::isEven);
        pass("last", 1, Optional.of(0));
        assertEquals(
                List.of("other", "new", "known", "wrong InvalidBatch", "unanswered SchemasUnconfirmed", "free", "last"),
                passed);
    }

    /// A partition that has forgotten the producer would take the later batch, and the retry would come behind it.
    @Test
    void aBatchThatMayStartAnywhereOvertakesNoneThatComesAgain() {
        var unknown = new CompletableFuture<IntPredicate>();
        gate.servedBy(
                (_, ids) -> ids[0] == 0 ? CompletableFuture.completedFuture(SchemaGateTest::isEven) : unknown,
                Runnable::run);
        pass("new", 1, Optional.of(2), true);
        pass("known", 1, Optional.of(0), true);
        pass("free", 1, Optional.empty(), true);
        unknown.completeExceptionally(new IllegalStateException("away"));
        pass("later", 1, Optional.of(0), true);
        assertEquals(
                List.of("new SchemasUnconfirmed", "known SchemasUnconfirmed", "free SchemasUnconfirmed", "later"),
                passed);
    }
}
