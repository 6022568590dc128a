package io.weirlog.mirror.copy;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.Assign;
import io.weirlog.v1.Assigned;
import io.weirlog.v1.Batch;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.Credit;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplicitPartitions;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.PartitionProblem;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RecordForm;
import io.weirlog.v1.Unassign;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import io.weirlog.wire.ReceiveBuffers;
import io.weirlog.wire.ReceivedPayload;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The `Consume` stream of the lanes that one broker of the source leads. The credit of a message returns when its
/// bytes are closed. The broker may exceed the credit by one batch.
final class SourceStream {
    /// Half of a stream's limit, because the broker still counts the partitions that are about to be unassigned.
    private static final int LANES_MAX = 5_000;
    /// Small messages let the partitions take turns.
    private static final int MESSAGE_BYTES_MAX = 512 << 10;
    /// Granted credit cannot be withdrawn, so a window begins small, and only grows by the bytes that arrive.
    private static final long WINDOW_BYTES_MIN = 1 << 20;
    /// The heap that a message takes besides its batches, with a margin.
    private static final int MESSAGE_OVERHEAD_BYTES = 1 << 10;
    /// Only bytes limit the broker.
    private static final long RECORDS = 1L << 49;

    private final DataPlane dataPlane = new DataPlane(new ReceiveBuffers());
    private final Site site;
    private final String address;
    private final Isolation isolation;
    private final Executor turns;
    private final SequencedSet<LaneCopy> lanes = new LinkedHashSet<>();
    /// The lanes in `joining`, `expected` and `assigned`.
    private final Set<LaneCopy> reading = new HashSet<>();

    private final SequencedSet<LaneCopy> joining = new LinkedHashSet<>();
    /// The lanes of each request that the broker has not answered.
    private final Deque<List<LaneCopy>> expected = new ArrayDeque<>();

    private final BiMap<Integer, LaneCopy> assigned = HashBiMap.create();
    private final List<Integer> leaving = new ArrayList<>();
    private @Nullable LeaderCall<ConsumeRequest, Framed<ConsumeResponse>> call;

    private long windowBytes = WINDOW_BYTES_MIN;
    private long shareBytes = WINDOW_BYTES_MIN;
    /// The bytes that the broker may still send.
    private long grantedBytes;

    private long usedRecords;
    private long heldBytes;
    private long heldMessages;
    /// The bytes that have arrived since the last copying of the schemas began.
    private long gatedBytes;

    SourceStream(Site site, String address, Isolation isolation, Executor turns) {
        this.site = site;
        this.address = address;
        this.isolation = isolation;
        this.turns = turns;
    }

    boolean takes(String leader, Isolation wanted) {
        return address.equals(leader) && isolation == wanted && lanes.size() < LANES_MAX;
    }

    boolean readsCommitted() {
        return isolation == Isolation.ISOLATION_READ_COMMITTED;
    }

    /// Makes the lane break with the stream even while it does not read, because the source may then have another log.
    void add(LaneCopy copy) {
        lanes.add(copy);
    }

    void remove(LaneCopy copy) {
        lanes.remove(copy);
        stopReading(copy);
    }

    /// Reads at the lane's position from the next [#flush] on, unless the lane reads already.
    void read(LaneCopy copy) {
        if (reading.add(copy)) {
            joining.add(copy);
        }
    }

    void stopReading(LaneCopy copy) {
        reading.remove(copy);
        joining.remove(copy);
        var assignment = assigned.inverse().remove(copy);
        if (assignment != null) {
            leaving.add(assignment);
        }
    }

    long heldBytes() {
        return heldBytes;
    }

    /// Returns the bytes that this stream holds or may still get.
    long owedBytes() {
        return grantedBytes + heldBytes;
    }

    boolean lacksCredit() {
        return heldBytes > windowBytes / 2 || isCrowded();
    }

    /// Byte credit alone would admit so many tiny messages that they fill the heap.
    private boolean isCrowded() {
        return heldMessages * MESSAGE_OVERHEAD_BYTES > shareBytes;
    }

    /// Returns whether so much waits for the schemas that a pause would leave the broker without credit.
    boolean isUrgent() {
        return gatedBytes >= windowBytes / 4;
    }

    void schemasBegun() {
        gatedBytes = 0;
    }

    /// Sends the changes of the assignment, and the credit.
    ///
    /// @param share the largest window
    /// @param freeBytes the credit that no stream has. The smallest window does not depend on it
    void flush(long share, long freeBytes) {
        shareBytes = share;
        windowBytes = Math.min(windowBytes, share);
        if (!leaving.isEmpty()) {
            send(ConsumeRequest.newBuilder().setUnassign(Unassign.newBuilder().addAllAssignments(leaving)));
            leaving.clear();
        }
        if (!joining.isEmpty()) {
            assign();
        }
        long bytes = Math.min(windowBytes - owedBytes(), Math.max(freeBytes, WINDOW_BYTES_MIN - owedBytes()));
        if (call != null && bytes > 0 && (bytes >= windowBytes / 8 || grantedBytes <= 0)) {
            send(ConsumeRequest.newBuilder()
                    .setCredit(Credit.newBuilder().setBytes(bytes).setRecords(usedRecords)));
            grantedBytes += bytes;
            usedRecords = 0;
        }
    }

    private void assign() {
        var partitions = joining.stream().map(LaneCopy::position).toList();
        expected.add(List.copyOf(joining));
        joining.clear();
        if (call != null) {
            send(ConsumeRequest.newBuilder().setAssign(Assign.newBuilder().addAllPartitions(partitions)));
            return;
        }
        call = new LeaderCall<>(site, address, dataPlane.consume(), turns, this::received, this::ended);
        send(ConsumeRequest.newBuilder()
                .setInitial(ConsumeInitial.newBuilder()
                        .setClientId(LeaderCall.CLIENT_ID)
                        .setPartitions(ExplicitPartitions.newBuilder().addAllPartitions(partitions))
                        .setIsolation(isolation)
                        .setForm(RecordForm.RECORD_FORM_BATCHES)
                        .setCredit(Credit.newBuilder().setRecords(RECORDS))
                        .setMaxBatchBytes(MESSAGE_BYTES_MAX)));
    }

    private void send(ConsumeRequest.Builder request) {
        if (call != null) {
            call.send(request.build());
        }
    }

    private void received(Framed<ConsumeResponse> framed) {
        var response = framed.message();
        if (response.hasBatch() && framed.payload() instanceof ReceivedPayload bytes) {
            received(response.getBatch(), bytes);
        } else if (response.hasAssigned()) {
            assigned(response.getAssigned());
        } else if (response.hasProblem()) {
            refused(response.getProblem());
        } else if (response.hasDraining() && call != null) {
            call.drain();
        }
    }

    private void received(Batch message, ReceivedPayload bytes) {
        int length = bytes.length();
        grantedBytes -= length;
        usedRecords += message.getRecordCount();
        var copy = assigned.get(message.getAssignment());
        if (copy == null || message.getNextOffset() == message.getBaseOffset()) {
            bytes.close();
        } else if (isCrowded() && copy.hasWaiting()) {
            bytes.close();
            stopReading(copy);
        } else {
            windowBytes = Math.min(windowBytes + length, shareBytes);
            gatedBytes += length;
            heldBytes += length;
            heldMessages++;
            copy.arrived(message, Payload.of(bytes.buffer(), () -> {
                bytes.close();
                heldBytes -= length;
                heldMessages--;
            }));
        }
    }

    private void assigned(Assigned message) {
        var asked = expected.poll();
        if (asked == null || asked.size() != message.getPartitionsCount()) {
            ended(ServerProblems.internal(address + " has assigned other partitions than the mirror asked for"));
            return;
        }
        for (int i = 0; i < asked.size(); i++) {
            int assignment = message.getPartitions(i).getAssignment();
            if (reading.contains(asked.get(i))) {
                assigned.put(assignment, asked.get(i));
            } else {
                leaving.add(assignment);
            }
        }
    }

    private void refused(PartitionProblem message) {
        var copy = assigned.get(message.getAssignment());
        if (copy == null) {
            return;
        }
        var problem = message.getProblem();
        stopReading(copy);
        if (problem.getReason() != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                || !copy.skipTo(Long.parseLong(problem.getMetadataOrDefault("log_start_offset", "0")))) {
            copy.fail(problem);
        }
    }

    /// A broker ends the whole stream if it refuses one partition of a request. The other topics then read on in a new
    /// stream, because the broker itself has not failed.
    private void ended(Problem problem) {
        var topic = problem.getMetadataOrDefault("topic", problem.getMetadataOrDefault("resource", ""));
        boolean isOfOneTopic = expected.stream()
                .flatMap(List::stream)
                .anyMatch(copy -> copy.lane().topic().equals(topic));
        close();
        for (var copy : List.copyOf(lanes)) {
            if (isOfOneTopic && !copy.lane().topic().equals(topic)) {
                copy.wake();
            } else {
                copy.fail(problem);
            }
        }
    }

    void tick() {
        if (call != null) {
            call.tick();
        }
    }

    /// Returns whether the stream has no lanes, and has therefore ended.
    boolean closeIfUnused() {
        if (lanes.isEmpty()) {
            close();
        }
        return lanes.isEmpty();
    }

    private void close() {
        if (call != null) {
            call.cancel();
            call = null;
        }
        reading.clear();
        joining.clear();
        expected.clear();
        assigned.clear();
        leaving.clear();
        grantedBytes = 0;
        usedRecords = 0;
    }
}
