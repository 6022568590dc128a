package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.replication.LostOffsets;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.SkipLostRecordsRequest;
import io.weirlog.v1.SkipLostRecordsResponse;
import io.weirlog.v1.SkippedRecords;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/// Skips records of which no replica has a good copy, by request.
public record RecordSkips(TopicLookup topics, LostOffsets lost) {
    CompletableFuture<SkipLostRecordsResponse> skip(SkipLostRecordsRequest request) {
        var first = request.getFirstOffset();
        var last = request.getLastOffset();
        if (first < 0 || last < first || last == Long.MAX_VALUE) {
            throw ProblemException.invalid("there are no offsets from " + first + " to " + last);
        }
        var topic = topics.require(request.getTopic(), ByteString.EMPTY, OptionalInt.of(request.getPartition()));
        var id = new TopicPartition(topic.id(), request.getPartition());
        var replicas = topic.partitions().get(request.getPartition()).replicas();
        return lost.skip(topics.image(), id, OffsetRange.of(first, last + 1))
                .thenApply(skipped -> answer(replicas, skipped));
    }

    private static SkipLostRecordsResponse answer(List<BrokerId> replicas, Map<BrokerId, List<OffsetRange>> skipped) {
        var answer = SkipLostRecordsResponse.newBuilder();
        skipped.forEach((broker, ranges) -> ranges.forEach(range -> answer.addSkipped(SkippedRecords.newBuilder()
                .setBrokerId(broker.value())
                .setFirstOffset(range.from().value())
                .setLastOffset(range.to().value() - 1))));
        replicas.stream()
                .filter(broker -> !skipped.containsKey(broker))
                .sorted()
                .forEach(broker -> answer.addSilentBrokers(broker.value()));
        return answer.build();
    }
}
