package io.weirlog.server.queue;

import io.weirlog.coordinator.queue.message.Totals;
import io.weirlog.storage.v1.QueueTotalsRecord;

/// Encodes totals for [QueueRecordCodec].
final class TotalsCodec {
    private TotalsCodec() {}

    static QueueTotalsRecord value(Totals totals) {
        return QueueTotalsRecord.newBuilder()
                .setDone(totals.done())
                .setDead(totals.dead())
                .setGone(totals.gone())
                .setSkipped(totals.skipped())
                .setRetried(totals.retried())
                .setExpired(totals.expired())
                .setGoneByRetention(totals.goneBy().retention())
                .setGoneByCompaction(totals.goneBy().compaction())
                .setGoneBySeek(totals.goneBy().seek())
                .setGoneByOperator(totals.goneBy().operator())
                .setGoneByTruncation(totals.goneBy().truncation())
                .setGoneByDeletion(totals.goneBy().deletion())
                .setPut(totals.intake().put())
                .setRepeated(totals.intake().repeated())
                .setKicked(totals.intake().kicked())
                .build();
    }

    /// Zeros are shared, so that a queue's partitions take no more heap after a load than before.
    static Totals totals(QueueTotalsRecord record) {
        if (record.equals(QueueTotalsRecord.getDefaultInstance())) {
            return Totals.ZERO;
        }
        return new Totals(
                record.getDone(),
                record.getDead(),
                record.getGone(),
                record.getSkipped(),
                record.getRetried(),
                record.getExpired(),
                new Totals.GoneBy(
                        record.getGoneByRetention(),
                        record.getGoneByCompaction(),
                        record.getGoneBySeek(),
                        record.getGoneByOperator(),
                        record.getGoneByTruncation(),
                        record.getGoneByDeletion()),
                new Totals.Intake(record.getPut(), record.getRepeated(), record.getKicked()));
    }
}
