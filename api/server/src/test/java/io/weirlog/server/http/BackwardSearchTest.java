package io.weirlog.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.util.Timestamps;
import io.grpc.BindableService;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.OffsetGaps;
import io.weirlog.server.http.SearchCalls.Beginnings;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.Isolation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Pages through logs with gaps and unordered timestamps, while leaders fail and retention deletes records.
@Timeout(60)
class BackwardSearchTest {
    private static final long START = 1L << 54;
    private static final long END = START + 1_000_000_000_000L;

    private final Random random = new Random(1);
    private final List<NavigableSet<Long>> logs = new ArrayList<>();
    private final SortedMap<Integer, Long> starts = new TreeMap<>();

    private final class Leaders extends ConsumerServiceGrpc.ConsumerServiceImplBase {
        @Override
        public void fetch(FetchRequest request, StreamObserver<FetchResponse> observer) {
            var response = FetchResponse.newBuilder();
            for (var wanted : request.getPartitionsList()) {
                var log = logs.get(wanted.getPartition());
                if (random.nextInt(30) == 0 && log.size() > 30) {
                    starts.put(wanted.getPartition(), log.removeFirst() + 1);
                }
                long start = starts.getOrDefault(wanted.getPartition(), START);
                var answer = response.addPartitionsBuilder().setPartition(wanted.getPartition());
                if (random.nextInt(50) == 0) {
                    answer.getProblemBuilder().setReason(ErrorReason.ERROR_REASON_NO_LEADER);
                } else if (wanted.getOffset() < start) {
                    answer.getProblemBuilder()
                            .setReason(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE)
                            .putMetadata("log_start_offset", Long.toString(start));
                } else {
                    answer.setHighWatermark(END).setLastStableOffset(END).setNextOffset(END);
                    log.tailSet(wanted.getOffset()).stream()
                            .limit(4)
                            .forEach(offset -> answer.setNextOffset(offset + 1)
                                    .getRecordsBuilder()
                                    .addRecords(ConsumedRecord.newBuilder()
                                            .setOffset(offset)
                                            .setTimestamp(Timestamps.fromMillis(offset % 17))));
                }
            }
            observer.onNext(response.build());
            observer.onCompleted();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void eachRetainedRecordIsFoundOnce(int partitions) throws Exception {
        for (int partition = 0; partition < partitions; partition++) {
            var log = new TreeSet<>(Set.of(START));
            while (log.size() < 40) {
                log.add(log.last() + (random.nextInt(8) == 0 ? random.nextInt(1 << 30) : 1));
            }
            logs.add(log);
            starts.put(partition, START);
        }
        serve(new Leaders(), scope -> {
            var found = allPages(scope);
            for (int partition : starts.keySet()) {
                assertEquals(
                        List.of(),
                        logs.get(partition).stream()
                                .filter(offset -> !found.contains(partition + ":" + offset))
                                .toList());
            }
        });
    }

    /// Each partition has one batch of a megabyte, and a read of it uses up the response.
    private static final class LargeBatches extends ConsumerServiceGrpc.ConsumerServiceImplBase {
        private static final int RECORDS = 64;
        private static final int RECORD_BYTES = 16 << 10;

        private int reads;

        @Override
        public void fetch(FetchRequest request, StreamObserver<FetchResponse> observer) {
            reads++;
            var response = FetchResponse.newBuilder();
            request.getPartitionsList()
                    .forEach(wanted -> response.addPartitionsBuilder()
                            .setPartition(wanted.getPartition())
                            .setNextOffset(wanted.getOffset()));
            var first = request.getPartitions(0);
            long end = Math.min(RECORDS, first.getOffset() + first.getMaxBytes() / RECORD_BYTES);
            var answer = response.getPartitionsBuilder(0);
            answer.setHighWatermark(RECORDS).setLastStableOffset(RECORDS).setNextOffset(end);
            for (long offset = first.getOffset(); offset < end; offset++) {
                answer.getRecordsBuilder().addRecordsBuilder().setOffset(offset);
            }
            observer.onNext(response.build());
            observer.onCompleted();
        }
    }

    @Test
    void largeBatchesOfManyPartitionsAreNotReadInSmallPages() throws Exception {
        var leaders = new LargeBatches();
        for (int partition = 0; partition < 70; partition++) {
            starts.put(partition, 0L);
        }
        serve(leaders, scope -> {
            var search = new RecordSearch(scope, new Beginnings(starts), Map.of(), new FoundRecords(10_000, false));
            while (!search.isComplete()) {
                search.run(Duration.ZERO);
            }
        });
        assertEquals(starts.size() + 1, leaders.reads);
    }

    private static void serve(BindableService leaders, Consumer<SearchCalls.Scope> test) throws IOException {
        var name = InProcessServerBuilder.generateName();
        var server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(leaders)
                .build()
                .start();
        var channel = InProcessChannelBuilder.forName(name).directExecutor().build();
        try {
            test.accept(scope(_ -> ConsumerServiceGrpc.newBlockingStub(channel)));
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void theOlderOffsetsLeaveOutTheGapOfAFailover() {
        var gaps = OffsetGaps.NONE.with(OffsetGaps.Gap.after(List.of(10L, 0L), 0));
        var ends = new TreeMap<>(Map.of(0, OffsetGaps.UNIT + 15L, 1, (long) OffsetGaps.UNIT, 2, 7L));
        var unused = scope(_ -> fail("a count reads nothing"));

        var search = new BackwardSearch(unused, new Beginnings(starts), new Beginnings(ends), 11);

        assertEquals(15 + 1 + 7, search.olderOffsets(gaps));
    }

    private static SearchCalls.Scope scope(
            Function<Duration, ConsumerServiceGrpc.ConsumerServiceBlockingStub> consumer) {
        return new SearchCalls.Scope(
                consumer,
                "topic",
                Isolation.ISOLATION_READ_COMMITTED,
                ShownRecord::new,
                new RecordFilter(Optional.empty(), Optional.empty(), Optional.empty()),
                _ -> {});
    }

    private Set<String> allPages(SearchCalls.Scope scope) {
        var found = new HashSet<String>();
        var ends = new TreeMap<>(starts);
        ends.replaceAll((_, _) -> END);
        for (int page = 0; page < 500; page++) {
            var search = new BackwardSearch(scope, new Beginnings(starts), new Beginnings(ends), 11);
            var result = search.run(false);
            for (var one : result.found().byTime()) {
                assertTrue(found.add(one.partition() + ":" + one.record().getOffset()), "repeated: " + one);
            }
            if (search.olderOffsets(OffsetGaps.NONE) == 0 && result.problems().isEmpty()) {
                return found;
            }
            ends.putAll(search.previous());
        }
        throw new AssertionError("the search does not end: " + ends);
    }
}
