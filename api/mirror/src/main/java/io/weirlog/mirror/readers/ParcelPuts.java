package io.weirlog.mirror.readers;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.weirlog.common.TopicId;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.DelayParcel;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.RecordList;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/// Turns the source's parcels into calls of `QueueService.Put` to the promoted topics. Its methods block.
final class ParcelPuts {
    /// Each call is a transaction, whose time is mostly spent waiting.
    private static final int CONCURRENCY = 128;

    private static final int MERGED_BYTES_MAX = 256 << 10;

    private final Site site;
    private final String promotion;
    private final List<Target> targets = new ArrayList<>();
    private final Map<ByteString, Optional<Target>> byAddress = new HashMap<>();
    private final Collection<TopicView> namesakes;
    private final Map<Cause, DelayedJobs.Kept> kept = new LinkedHashMap<>();

    private record Target(TopicView topic, TopicId sourceId, int generation) {}

    /// The parcels of a lane are put one after another. All overdue ones of a partition share a lane.
    private record Lane(Target target, int partition, long dueMillis) {}

    private record Failure(DelayParcel parcel, Optional<String> refusal) {}

    private record Cause(String topic, boolean isRefusal) {}

    ParcelPuts(Site site, MirrorState state, Collection<TopicView> topics, Collection<TopicView> namesakes) {
        this.site = site;
        this.namesakes = namesakes;
        promotion = state.role().getPromotion();
        for (var topic : Iterables.concat(topics, namesakes)) {
            // An entry may lag behind a checkpoint, and the ends may be those of a deleted copy.
            var entry = state.get(Kind.TOPIC, topic.name()).orElse(MirroredTopic.getDefaultInstance());
            var ends = state.get(Kind.ENDS, topic.name())
                    .filter(one -> one.getTopicId().equals(topic.id()));
            int generation = ends.map(MirrorEnds::getSourceGeneration).orElse(entry.getSourceGeneration());
            Uuids.topicId(ends.map(MirrorEnds::getSourceTopicId).orElse(entry.getSourceTopicId()))
                    .ifPresent(id -> targets.add(new Target(topic, id, generation)));
        }
    }

    /// Returns the name of the topic into which the parcel goes.
    String topicOf(DelayParcel parcel) {
        return target(parcel).map(one -> one.topic().name()).orElse(parcel.getTopic());
    }

    /// The parcels of a deleted topic follow it to its restore from the trash or the archive. Those of a topic from the
    /// trash also go to the stopped copy of the deleted one.
    private Optional<Target> target(DelayParcel parcel) {
        return byAddress.computeIfAbsent(parcel.getTopicId(), address -> {
            var id = Uuids.topicId(address).orElseThrow();
            long fingerprint = RestoredTopics.fingerprint(address);
            return targets.stream()
                    .filter(one -> one.sourceId().equals(id)
                            || RestoredTopics.replaces(one.sourceId(), id)
                            || RestoredTopics.replaces(id, one.sourceId())
                            || (one.topic().name().equals(parcel.getTopic())
                                    && RestoredTopics.sourceFingerprint(one.sourceId()) == fingerprint))
                    .findFirst()
                    .or(() -> namesakes.stream()
                            .filter(topic -> topic.name().equals(parcel.getTopic()))
                            .map(topic -> new Target(topic, id, 0))
                            .findFirst());
        });
    }

    /// The same arguments give the same requests.
    ///
    /// @param parcels in the order of their due times
    /// @return those that could not be put
    List<DelayParcel> put(List<DelayParcel> parcels, long nowMillis) {
        var failures = new ArrayList<Failure>();
        var lanes = new LinkedHashMap<Lane, List<DelayParcel>>();
        for (var parcel : parcels) {
            var target = target(parcel).orElse(null);
            if (target == null && !isVoid(parcel)) {
                failures.add(new Failure(parcel, Optional.empty()));
            } else if (target != null && !isVoid(parcel, target)) {
                var lane = new Lane(
                        target,
                        parcel.getPartition() % target.topic().partitions(),
                        Math.max(parcel.getDueMillis(), nowMillis));
                lanes.computeIfAbsent(lane, _ -> new ArrayList<>()).add(parcel);
            }
        }
        Site.concurrently(lanes.entrySet(), CONCURRENCY, lane -> putInOrder(lane.getKey(), lane.getValue()))
                .forEach(failures::addAll);
        failures.forEach(this::count);
        return failures.stream().map(Failure::parcel).toList();
    }

    /// A promotion in the source has put the parcels of earlier generations again.
    private static boolean isVoid(DelayParcel parcel, Target target) {
        return parcel.getGeneration() < target.generation();
    }

    /// A failback may have deleted the parcel's topic, whose generation then continues in the new copy.
    private boolean isVoid(DelayParcel parcel) {
        return targets.stream().anyMatch(one -> one.topic().name().equals(parcel.getTopic()) && isVoid(parcel, one));
    }

    private List<Failure> putInOrder(Lane lane, List<DelayParcel> parcels) {
        var refused = new ArrayList<Failure>();
        for (var some : ParcelEntries.chunks(parcels, DelayParcel::getBatchBytes, MERGED_BYTES_MAX)) {
            putOrSplit(lane, some, refused);
        }
        return refused;
    }

    /// Halves a refused request, so that a parcel fails alone. A full quota would refuse each half too.
    private void putOrSplit(Lane lane, List<DelayParcel> parcels, List<Failure> refused) {
        var refusal = send(lane, parcels);
        if (refusal.isPresent() && (parcels.size() == 1 || isOfQuota(refusal.get()))) {
            parcels.forEach(parcel -> refused.add(new Failure(parcel, refusal.map(Problem::getMessage))));
        } else if (refusal.isPresent()) {
            Lists.partition(parcels, Math.ceilDiv(parcels.size(), 2)).forEach(half -> putOrSplit(lane, half, refused));
        }
    }

    private static boolean isOfQuota(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_QUOTA_FULL;
    }

    /// Returns why the records are invalid or have no room. All other failures may pass by themselves, so they are
    /// thrown.
    private Optional<Problem> send(Lane lane, List<DelayParcel> parcels) {
        var id = promotion + "/" + parcels.getFirst().getId() + "/" + parcels.size();
        var request = PutRequest.newBuilder()
                .setTopic(lane.target().topic().name())
                .setPartition(lane.partition())
                .setDueTime(ProtoTimes.timestamp(parcels.getLast().getDueMillis()))
                .setRequestId(Uuids.bytes(UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8))));
        try {
            for (var parcel : parcels) {
                request.addAllRecords(RecordList.parseFrom(parcel.getRecords()).getRecordsList());
            }
        } catch (InvalidProtocolBufferException _) {
            return Optional.of(
                    RestoreProblems.refused("their records are damaged").problem());
        }
        var whole = request.build();
        return site.retry(() -> attempt(whole));
    }

    private Optional<Problem> attempt(PutRequest request) {
        try {
            site.callOnce(QueueServiceGrpc.getPutMethod(), request);
            return Optional.empty();
        } catch (ProblemException e) {
            var problem = e.problem();
            if (problem.getCode() == Status.Code.INVALID_ARGUMENT.value() || isOfQuota(problem)) {
                return Optional.of(problem);
            }
            // A leader may not know yet that the topic is open.
            if (problem.getReason() == ErrorReason.ERROR_REASON_POLICY_VIOLATION
                    || problem.getCode() == Status.Code.ABORTED.value()) {
                throw new ProblemException(ServerProblems.unavailable(problem.getReason(), problem.getMessage()));
            }
            throw e;
        }
    }

    private void count(Failure failure) {
        var topic = topicOf(failure.parcel());
        kept.merge(
                new Cause(topic, failure.refusal().isPresent()),
                new DelayedJobs.Kept(topic, failure.parcel().getRecordCount(), failure.refusal()),
                (first, next) -> new DelayedJobs.Kept(topic, first.jobs() + next.jobs(), first.refusal()));
    }

    List<DelayedJobs.Kept> kept() {
        return List.copyOf(kept.values());
    }
}
