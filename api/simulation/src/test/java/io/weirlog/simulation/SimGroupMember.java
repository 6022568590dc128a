package io.weirlog.simulation;

import io.weirlog.server.ProtoTimes;
import io.weirlog.simulation.SimServiceClients.Progress;
import io.weirlog.v1.AssignedPartition;
import io.weirlog.v1.Batch;
import io.weirlog.v1.Committed;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.Credit;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.PartitionProblem;
import io.weirlog.v1.Resume;
import io.weirlog.v1.Revoked;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the topic of [SimServiceClients] as a member of a group, and commits what it has handled. A member may repeat
/// the records of another, but the group never skips one.
final class SimGroupMember {
    private static final long SESSION_MILLIS = 1_000;

    private final SimCaller caller;
    private final List<Progress> partitions;
    /// By the stream's numbers of assignments.
    private final Map<Integer, Position> positions = new TreeMap<>();
    /// The index of a commit is its id.
    private final List<Position> commits = new ArrayList<>();
    private final Set<Integer> failed = new TreeSet<>();
    private @Nullable SimStream<ConsumeRequest, ConsumeResponse> stream;
    private String memberId = "";

    private record Position(int partition, long next) {}

    SimGroupMember(SimCaller caller, List<Progress> partitions) {
        this.caller = caller;
        this.partitions = partitions;
    }

    void readUntil(BooleanSupplier isDone) {
        while (!isDone.getAsBoolean()) {
            var opened = new SimStream<>(
                    caller.channel(), ConsumerServiceGrpc.getConsumeMethod(), initial(), this::received);
            stream = opened;
            do {
                caller.pause(400_000);
                positions.forEach(this::commit);
                resume();
            } while (opened.isOpen() && !isDone.getAsBoolean() && !leaves());
            opened.cancel();
            positions.clear();
        }
    }

    private boolean leaves() {
        return !caller.cluster().isCalm() && caller.random().nextInt(12) == 0;
    }

    private ConsumeRequest initial() {
        var request = ConsumeRequest.newBuilder();
        request.getInitialBuilder().getCreditBuilder().setRecords(10).setBytes(1 << 20);
        request.getInitialBuilder()
                .getGroupBuilder()
                .setGroupId("members")
                .setDirectReads(commits.size() % 2 == 1)
                .addTopics(SimServiceClients.TOPIC_NAME)
                .setMemberId(caller.random().nextBoolean() ? memberId : "")
                .setSessionTimeout(ProtoTimes.duration(SESSION_MILLIS));
        return request.build();
    }

    private void send(ConsumeRequest.Builder request) {
        Objects.requireNonNull(stream).send(request.build());
    }

    private void received(ConsumeResponse response) {
        switch (response.getResponseCase()) {
            case INITIAL -> memberId = response.getInitial().getMemberId();
            case ASSIGNED -> response.getAssigned().getPartitionsList().forEach(this::assigned);
            case BATCH -> handle(response.getBatch());
            case REVOKING -> revoke(response.getRevoking().getAssignmentsList());
            case COMMITTED -> committed(response.getCommitted());
            case PROBLEM -> failed(response.getProblem());
            case RESPONSE_NOT_SET ->
                ClusterOracle.check(
                        response.getSources().getLease().getSeconds() * 1_000
                                        + response.getSources().getLease().getNanos() / 1_000_000
                                <= SESSION_MILLIS,
                        "group: a lease outlasts the session: %s",
                        response);
            case END_OF_PARTITION, DRAINING, LAG, HEARTBEAT, PREFERRED, THROTTLED -> {}
        }
    }

    private void assigned(AssignedPartition assigned) {
        var start = new Position(assigned.getPartition(), assigned.getStartOffset());
        var progress = partitions.get(start.partition());
        ClusterOracle.check(start.next() <= progress.handled, "group: a member begins at %s after %s", start, progress);
        positions.put(assigned.getAssignment(), start);
        if (!assigned.getSource().isEmpty()) {
            // This member reaches only one broker, so it takes the partition back.
            send(ConsumeRequest.newBuilder().setResume(Resume.newBuilder().addAssignments(assigned.getAssignment())));
        }
    }

    private void handle(Batch batch) {
        for (var record : batch.getRecords().getRecordsList()) {
            var at = Objects.requireNonNull(positions.get(batch.getAssignment()), "a batch needs an assignment");
            ClusterOracle.check(
                    record.getOffset() == at.next()
                            && record.getValue().equals(SimServiceClients.value(at.partition(), at.next())),
                    "group: a member at %s gets %s",
                    at,
                    record);
            positions.put(batch.getAssignment(), new Position(at.partition(), at.next() + 1));
            var progress = partitions.get(at.partition());
            progress.handled = Math.max(progress.handled, at.next() + 1);
        }
        send(ConsumeRequest.newBuilder().setCredit(Credit.newBuilder().setRecords(batch.getRecordCount())));
    }

    private void commit(int assignment, Position position) {
        if (position.next() > partitions.get(position.partition()).committed) {
            var request = ConsumeRequest.newBuilder();
            request.getCommitBuilder()
                    .setCommitId(commits.size())
                    .addPositionsBuilder()
                    .setAssignment(assignment)
                    .setNextOffset(position.next());
            commits.add(position);
            send(request);
        }
    }

    private void committed(Committed answer) {
        if (!answer.hasProblem()) {
            var position = commits.get(Math.toIntExact(answer.getCommitId()));
            var progress = partitions.get(position.partition());
            progress.committed = Math.max(progress.committed, position.next());
            caller.cluster().world.tookEffect(Workload.SERVICE_CLIENTS);
        }
    }

    private void revoke(List<Integer> assignments) {
        for (var assignment : assignments) {
            Optional.ofNullable(positions.remove(assignment)).ifPresent(position -> commit(assignment, position));
            failed.remove(assignment);
        }
        send(ConsumeRequest.newBuilder().setRevoked(Revoked.newBuilder().addAllAssignments(assignments)));
    }

    private void failed(PartitionProblem failure) {
        var reason = failure.getProblem().getReason();
        ClusterOracle.check(
                reason != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE && reason != ErrorReason.ERROR_REASON_TRUNCATED,
                "group: a committed position is refused: %s",
                failure);
        failed.add(failure.getAssignment());
    }

    private void resume() {
        if (!failed.isEmpty()) {
            send(ConsumeRequest.newBuilder().setResume(Resume.newBuilder().addAllAssignments(failed)));
            failed.clear();
        }
    }
}
