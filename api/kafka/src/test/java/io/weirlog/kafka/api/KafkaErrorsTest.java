package io.weirlog.kafka.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.grpc.Status;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.ReadRefusal;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Errors that make clients do the right thing next.
class KafkaErrorsTest {
    @Test
    void anOldConsumerHearsOnlyErrorsThatItKnows() {
        var loading = new ReadRefusal.Loading();
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, KafkaErrors.ofFetch(loading, (short) 10));
        assertEquals(Errors.OFFSET_NOT_AVAILABLE, KafkaErrors.ofFetch(loading, (short) 11));
    }

    @Test
    void onlyALimitThatPassesIsTriedAgain() {
        assertInstanceOf(TimeoutException.class, KafkaErrors.of(ServerProblems.overloaded("requests")));
        var lasting = Problems.problem(
                Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, "too many partitions");
        assertInstanceOf(PolicyViolationException.class, KafkaErrors.of(lasting));
    }
}
