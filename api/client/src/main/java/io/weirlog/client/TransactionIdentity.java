package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Optional;

/// Holds the identity that the coordinator assigned for the current transaction. It offers no new epoch after a
/// sequence gap, because the transaction would then lack records.
final class TransactionIdentity implements IdentitySource {
    private Optional<ProducerIdentity> present = Optional.empty();
    private String clusterId = "";

    void begin(ProducerIdentity identity) {
        present = Optional.of(identity);
    }

    @Override
    public Optional<ProducerIdentity> after(Optional<ProducerIdentity> known, long nowNanos) {
        return present.equals(known) ? Optional.empty() : present;
    }

    @Override
    public Optional<Problem> refusal() {
        return Optional.of(Problems.problem(
                Status.Code.ABORTED,
                ErrorReason.ERROR_REASON_OUT_OF_ORDER_SEQUENCE,
                "the transaction cannot go on in the partition: earlier records of it are missing"));
    }

    @Override
    public boolean meet(String answering) {
        if (answering.isEmpty()) {
            return false; // The broker reported no cluster id.
        }
        var isAnother = !clusterId.isEmpty() && !clusterId.equals(answering);
        clusterId = answering;
        if (isAnother) {
            present = Optional.empty();
        }
        return isAnother;
    }

    @Override
    public void forget() {
        clusterId = "";
        present = Optional.empty();
    }
}
