package io.weirlog.coordinator.transaction;

import static io.weirlog.coordinator.transaction.TransactionBench.ID;
import static io.weirlog.coordinator.transaction.TransactionBench.confirm;
import static io.weirlog.coordinator.transaction.TransactionBench.partitions;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.weirlog.coordinator.transaction.TransactionReply.Done;
import io.weirlog.coordinator.transaction.TransactionReply.Held;
import io.weirlog.record.TransactionMarker.Outcome;
import org.junit.jupiter.api.Test;

/// When a coordinator lets an operator abort a transaction in one partition alone.
class ReleaseTest {
    private final TransactionBench bench = new TransactionBench();

    private TransactionReply release(Producer producer, int partition, boolean fences) {
        return bench.ask(
                TransactionReply.class,
                new TransactionRequest.Release(producer, partitions(partition).first(), fences));
    }

    private TransactionReply.Ended commitInSameEpoch(Producer producer) {
        return bench.ask(
                TransactionReply.Ended.class, new TransactionRequest.End(ID, producer, Outcome.COMMIT, false, 0));
    }

    @Test
    void aTransactionIsHeldUntilItsMarkersAreWritten() {
        var producer = bench.init();
        bench.write(producer, 1);
        assertEquals(new Held(ID, false), release(producer, 1, true));
        var _ = bench.commit(producer);
        assertEquals(new Held(ID, true), release(producer, 1, true));
        assertEquals(new Done(), release(producer, 2, true));
        bench.writeMarkers();
        var records = bench.log.size();
        assertEquals(new Done(), release(producer, 1, true));
        assertEquals(records, bench.log.size());
    }

    @Test
    void aTransactionOfALaterEpochHoldsItsOwnPartitionsOnly() {
        var producer = bench.init();
        var next = bench.commit(producer);
        bench.write(next, 2);
        assertEquals(new Held(ID, false), release(producer, 2, true));
        assertEquals(new Done(), release(producer, 1, true));
        assertEquals(new Done(), release(new Producer(99, producer.epoch()), 2, true));
        assertEquals(TransactionReply.State.OPEN, bench.state());
    }

    @Test
    void aDecidedTransactionIsHeldAfterTheIdGotAnotherProducerId() {
        var producer = bench.init();
        while (!producer.isExhausted()) {
            producer = bench.init();
        }
        bench.write(producer, 1);
        assertNotEquals(producer.id(), bench.commit(producer).id());
        assertEquals(new Held(ID, true), release(producer, 1, true));
        bench.writeMarkers();
        assertEquals(new Done(), release(producer, 1, true));
    }

    @Test
    void aProducerThatKeepsItsEpochIsFencedBetweenTransactionsOnly() {
        var producer = bench.init();
        bench.write(producer, 1);
        var _ = commitInSameEpoch(producer);
        bench.writeMarkers();
        assertEquals(new Done(), release(producer, 1, false));
        bench.write(producer, 2);
        assertEquals(new Held(ID, false), release(producer, 1, true));
        var _ = commitInSameEpoch(producer);
        bench.writeMarkers();

        assertEquals(new Done(), release(producer, 1, true));
        bench.failOver();
        assertEquals(TransactionError.FENCED, bench.refusal(confirm(producer, true, 1)));
        assertEquals(producer, commitInSameEpoch(producer).next(), "a repeated commit is still a commit");
    }
}
