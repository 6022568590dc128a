package io.weirlog.mirror.copy;

import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeCopyRequest;
import io.weirlog.v1.DescribeCopyResponse;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.MirrorServiceGrpc;
import io.weirlog.v1.RecordForm;
import java.util.function.Predicate;

/// Reads the batches and the transactions of one partition, whatever their outcome. Its methods block.
public record RemoteLog(Site site, TopicView topic, int partition) {
    private static final long WAIT_MILLIS = 1_000;

    /// Makes one attempt, because the view may name a former leader.
    public DescribeCopyResponse transactions() {
        var request = DescribeCopyRequest.newBuilder().setTopicId(topic.id()).setPartition(partition);
        return leader().callOnce(MirrorServiceGrpc.getDescribeCopyMethod(), request.build());
    }

    /// Offers the batches that begin in `[from, end)` and are not deleted, for as long as the visitor returns true.
    public void scan(long from, long end, Predicate<RecordBatch> visitor) {
        for (long position = from; position < end; ) {
            var page = fetch(position);
            if (page.hasProblem()) {
                position = RemotePartition.startOf(page.getProblem());
                continue;
            }
            try {
                var batches =
                        new CheckedBatches(page.getBatches().asReadOnlyByteBuffer(), position, page.getNextOffset());
                while (batches.hasNext()) {
                    var batch = batches.next();
                    if (batch.baseOffset() >= end || (batch.baseOffset() >= position && !visitor.test(batch))) {
                        return;
                    }
                }
            } catch (MalformedBatchException e) {
                throw new ProblemException(
                        ServerProblems.logCorrupt(topic.name() + "/" + partition + " is damaged: " + e.getMessage()));
            }
            position = page.getNextOffset();
        }
    }

    private FetchedPartition fetch(long from) {
        var request = FetchRequest.newBuilder()
                .setForm(RecordForm.RECORD_FORM_BATCHES)
                .setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED)
                .setMaxBytes(RemotePartition.PAGE_BYTES_MAX)
                .setMinBytes(1)
                .setMaxWait(ProtoTimes.duration(WAIT_MILLIS));
        request.addPartitionsBuilder()
                .setTopic(topic.name())
                .setTopicId(topic.id())
                .setPartition(partition)
                .setOffset(from);
        return leader().call(
                        ConsumerServiceGrpc.getFetchMethod(),
                        request.build(),
                        response ->
                                RemotePartition.obstacle(
                                        topic.name() + "/" + partition, response.getPartitions(0), from)
                                        .stream())
                .getPartitions(0);
    }

    private ServiceCalls leader() {
        return site.through(site.at(topic.leaders().get(partition).getAddress()));
    }
}
