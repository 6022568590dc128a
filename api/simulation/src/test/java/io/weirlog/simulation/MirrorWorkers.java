package io.weirlog.simulation;

import io.weirlog.server.Uuids;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupOffsets;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TakeResponse;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A group and a queue of the primary. Each writes a result for an input, and then or at once moves its position.
final class MirrorWorkers {
    static final String INPUT = "input";
    static final String JOBS = "jobs";
    static final String RESULTS = "results";
    static final String GROUP = "readers";
    static final String QUEUE = "workers";

    private final MirrorSim sim;
    private final MirrorSite site;
    private final Random random;

    /// Empty if the group commits without members.
    private HeartbeatResponse member = HeartbeatResponse.getDefaultInstance();

    MirrorWorkers(MirrorSim sim, MirrorSite site, Random random) {
        this.sim = sim;
        this.site = site;
        this.random = random;
    }

    static CreateQueueRequest queue() {
        return CreateQueueRequest.newBuilder()
                .setQueue(QUEUE)
                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                .addTopics(QueueTopic.newBuilder().setTopic(JOBS))
                .setSettings(QueueSettings.newBuilder()
                        .setLease(millis(1_000))
                        .setBackoff(millis(200))
                        .setMaxBackoff(millis(400))
                        .setMaxAttempts(1_000)
                        .setMaxCrashes(0))
                .build();
    }

    static com.google.protobuf.Duration millis(long millis) {
        return com.google.protobuf.Duration.newBuilder()
                .setSeconds(millis / 1_000)
                .setNanos((int) (millis % 1_000) * 1_000_000)
                .build();
    }

    /// Returns the group's offsets by their partitions, or nothing if the call fails.
    static Optional<Map<Integer, Long>> offsets(MirrorSite site) {
        return offsets(site, GROUP);
    }

    static Optional<Map<Integer, Long>> offsets(MirrorSite site, String group) {
        var request = FetchOffsetsRequest.newBuilder().setGroupId(group).setRequireStable(true);
        return site.call(GroupsServiceGrpc.getFetchOffsetsMethod(), request.build())
                .map(response -> response.getOffsetsList().stream()
                        .collect(Collectors.toMap(
                                CommittedOffset::getPartition,
                                CommittedOffset::getNextOffset,
                                Long::max,
                                TreeMap::new)));
    }

    /// Joins as the group's only member, which takes over the partitions of its last incarnation.
    static Optional<HeartbeatResponse> join(MirrorSite site, String group, String topic) {
        var request = HeartbeatRequest.newBuilder().setGroupId(group).setMemberId("reader");
        request.getSubscriptionBuilder().addTopics(topic).setSessionTimeout(millis(3_000));
        return site.call(GroupsServiceGrpc.getHeartbeatMethod(), request.build());
    }

    void readAsGroup() {
        if (sim.has(MirrorTrait.GROUP_MEMBERS)) {
            var joined = join(site, GROUP, INPUT);
            if (joined.isEmpty()) {
                return;
            }
            member = joined.get();
        }
        var input = site.topic(INPUT).orElseThrow();
        offsets(site).ifPresent(offsets -> {
            for (var log : input.logs) {
                var position = offsets.getOrDefault(log.partition, 0L);
                ClusterOracle.check(position <= log.end, "Y3: the group is at %s, beyond the end of %s", position, log);
                if (position < log.end) {
                    read(log.partition, Math.max(position, log.start));
                }
            }
        });
    }

    private void read(int partition, long position) {
        var request = SomeRequests.fetchOf(INPUT, partition, position).setIsolation(Isolation.ISOLATION_READ_COMMITTED);
        var fetched = site.call(ConsumerServiceGrpc.getFetchMethod(), request.build())
                .map(response -> response.getPartitions(0))
                .filter(one -> one.getNextOffset() > position);
        if (fetched.isEmpty()) {
            return;
        }
        if (fetched.get().getRecords().getRecordsCount() == 0) {
            // A segment may end with markers or aborted records.
            read(partition, fetched.get().getNextOffset());
            return;
        }
        var results = resultsOf(fetched.get().getRecords().getRecordsList().stream());
        var next = fetched.get().getNextOffset();
        var offset = OffsetCommit.newBuilder()
                .setTopic(INPUT)
                .setPartition(partition)
                .setNextOffset(next);
        var isDone = isAtomic()
                ? write(
                        results,
                        WriteRequest.newBuilder()
                                .setOffsets(GroupOffsets.newBuilder()
                                        .setGroupId(GROUP)
                                        .setMemberId(member.getMemberId())
                                        .setMemberEpoch(member.getMemberEpoch())
                                        .addOffsets(offset)))
                : append(results) && commit(offset);
        if (isDone && sim.has(MirrorTrait.MIRRORED_DELETIONS) && random.nextBoolean()) {
            MirrorClients.deleteRecords(site, INPUT, partition, next);
        }
    }

    private boolean commit(OffsetCommit.Builder offset) {
        var request = CommitOffsetsRequest.newBuilder()
                .setGroupId(GROUP)
                .setMemberId(member.getMemberId())
                .setMemberEpoch(member.getMemberEpoch())
                .addOffsets(offset);
        return site.call(GroupsServiceGrpc.getCommitOffsetsMethod(), request.build())
                .isPresent();
    }

    /// Some jobs are retried, so that later ones finish first, and a switch meets waiting ones.
    void workJobs() {
        var take = TakeRequest.newBuilder().setQueue(QUEUE).setMaxJobs(20).setMaxWait(millis(500));
        var jobs = site.call(QueueServiceGrpc.getTakeMethod(), take.build())
                .map(TakeResponse::getJobsList)
                .orElse(List.of());
        sim.queue.delivered(site, jobs);
        var settle = SettleRequest.newBuilder().setQueue(QUEUE);
        var finished = new ArrayList<Job>();
        long waitMillis = random.nextLong(100, 3_000);
        long dueMillis = site.nowMillis() + waitMillis;
        for (var job : jobs) {
            if (random.nextInt(8) == 0) {
                settle.addSettlementsBuilder()
                        .setReceipt(job.getReceipt())
                        .setOutcome(JobOutcome.JOB_OUTCOME_RETRY)
                        .setDuration(millis(waitMillis));
            } else {
                finished.add(job);
            }
        }
        var results = resultsOf(finished.stream().map(Job::getRecord));
        var receipts = finished.stream().map(Job::getReceipt).toList();
        if (!finished.isEmpty() && isAtomic()) {
            var done = JobReceipts.newBuilder().setQueue(QUEUE).addAllDone(receipts);
            if (write(results, WriteRequest.newBuilder().setReceipts(done))) {
                finished.forEach(job -> sim.queue.finished(site, job));
            }
        } else if (!finished.isEmpty() && append(results)) {
            settle.addAllDone(receipts);
        }
        if (settle.getDoneCount() + settle.getSettlementsCount() > 0) {
            site.call(QueueServiceGrpc.getSettleMethod(), settle.build())
                    .filter(response -> response.getRefusedCount() == 0)
                    .ifPresent(_ -> jobs.forEach(job -> {
                        if (!finished.contains(job)) {
                            sim.queue.retried(site, job, dueMillis);
                        } else if (settle.getDoneCount() > 0) {
                            sim.queue.finished(site, job);
                        }
                    }));
        }
    }

    private boolean isAtomic() {
        return sim.has(MirrorTrait.MIRRORED_TRANSACTIONS) && random.nextBoolean();
    }

    private static List<Record> resultsOf(Stream<ConsumedRecord> inputs) {
        return inputs.map(
                        input -> Record.newBuilder().setValue(input.getValue()).build())
                .toList();
    }

    private boolean append(List<Record> results) {
        var request = SomeRequests.appendOf(
                RESULTS, 0, RecordList.newBuilder().addAllRecords(results).build());
        return site.call(ProducerServiceGrpc.getAppendMethod(), request.build()).isPresent();
    }

    private boolean write(List<Record> results, WriteRequest.Builder request) {
        request.setRequestId(Uuids.bytes(UUID.randomUUID()))
                .setTimeout(millis(MirrorClients.TRANSACTION_MILLIS))
                .addRecords(TopicRecords.newBuilder().setTopic(RESULTS).addAllRecords(results));
        return site.call(TransactionServiceGrpc.getWriteMethod(), request.build())
                .isPresent();
    }
}
