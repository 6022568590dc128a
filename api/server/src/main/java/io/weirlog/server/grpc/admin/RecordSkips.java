package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.replication.LostOffsets;
import io.weirlog.v1.SkipLostRecordsRequest;
import io.weirlog.v1.SkipLostRecordsResponse;
import io.weirlog.v1.SkippedRecords;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/// Skips records of which no replica has a good copy, by request.
public record RecordSkips(TopicLookup topics, LostOffsets lost) {
    void skip(SkipLostRecordsRequest request, StreamObserver<SkipLostRecordsResponse> response) {
        var first = request.getFirstOffset();
        var last = request.getLastOffset();
        if (first < 0 || last < first || last == Long.MAX_VALUE) {
            MetadataRequests.fail(
                    response, ServerProblems.invalidRequest("there are no offsets from " + first + " to " + last));
            return;
        }
        switch (topics.find(request.getTopic(), ByteString.EMPTY, OptionalInt.of(request.getPartition()))) {
            case TopicLookup.Found.Nothing(var problem) -> MetadataRequests.fail(response, problem);
            case TopicLookup.Found.Topic(var topic) -> {
                var id = new TopicPartition(topic.id(), request.getPartition());
                var _ = lost.skip(topics.image(), id, OffsetRange.of(first, last + 1))
                        .thenAccept(skipped -> {
                            response.onNext(answer(skipped));
                            response.onCompleted();
                        });
            }
        }
    }

    private static SkipLostRecordsResponse answer(Map<BrokerId, List<OffsetRange>> skipped) {
        var answer = SkipLostRecordsResponse.newBuilder();
        skipped.forEach((broker, ranges) -> ranges.forEach(range -> answer.addSkipped(SkippedRecords.newBuilder()
                .setBrokerId(broker.value())
                .setFirstOffset(range.from().value())
                .setLastOffset(range.to().value() - 1))));
        return answer.build();
    }
}
