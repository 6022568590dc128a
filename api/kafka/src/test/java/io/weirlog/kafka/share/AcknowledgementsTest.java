package io.weirlog.kafka.share;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.Settlement;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcknowledgementsTest {
    @ParameterizedTest
    @CsvSource({"SETTLED,NONE", "ALREADY_SETTLED,NONE", "STALE,INVALID_RECORD_STATE"})
    void aLateAcknowledgementSucceedsOnlyForFinishedRecords(Settlement.Outcome outcome, Errors expected) {
        var sent = new Acknowledgements(new Claim.Holder("member"), Acknowledgements.Renewal.NOT_ANNOUNCED);
        var batch = new Acknowledgements.Batch(0, 0, List.of(AcknowledgeType.ACCEPT.id));
        sent.add(new SharePartition(new Uuid(1, 2), 0), _ -> Errors.NONE, List.of(batch));
        sent.settled(List.of(outcome));
        assertEquals(
                List.of(expected),
                sent.errors().values().stream().map(ApiError::error).toList());
    }
}
