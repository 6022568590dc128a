package io.weirlog.server.queue;

import io.weirlog.coordinator.queue.message.LostJobs;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.storage.v1.QueueLossRecord;
import java.util.Optional;

public final class LossCodec {
    private LossCodec() {}

    public static QueueLossRecord value(LostJobs jobs) {
        var record = QueueLossRecord.newBuilder()
                .setFirstOffset(jobs.began())
                .setPriority(jobs.priority())
                .setOfDeadTopic(jobs.ofDeadTopic());
        jobs.ranges()
                .forEach(range ->
                        record.addRangesBuilder().setFromOffset(range.from()).setToOffset(range.to()));
        jobs.progress().map(ProgressCodec::value).ifPresent(record::setProgress);
        return record.build();
    }

    static LostJobs jobs(QueueLossRecord record) throws MalformedRecordException {
        return new LostJobs(
                record.getRangesList().stream()
                        .map(range -> new LostJobs.Range(range.getFromOffset(), range.getToOffset()))
                        .toList(),
                record.getFirstOffset(),
                record.getPriority(),
                record.getOfDeadTopic(),
                record.hasProgress() ? Optional.of(ProgressCodec.progress(record.getProgress())) : Optional.empty());
    }
}
