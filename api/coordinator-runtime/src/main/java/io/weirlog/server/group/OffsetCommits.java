package io.weirlog.server.group;

import io.weirlog.common.Futures;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Timers;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.CommitResult;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Commits offsets for clients, and refuses offsets beyond the log's end. A group that resumed there would skip the
/// records up to that offset, or be reset to its start position.
///
/// The broker that receives the commit checks this instead of the coordinator, because it has sent the records or has a
/// replica ([KnownEnds]). Only offsets beyond the known ends need a request to the leaders. If a leader does not answer
/// in time, the commit proceeds.
public final class OffsetCommits {
    public static final long ASK_MILLIS_MAX = 1_000;

    private final Function<OffsetCommit, Optional<Place>> places;
    private final KnownEnds known;
    private final LogEnds ends;
    private final Coordinator coordinator;
    private final long askMillisMax;
    /// The pending commits that needed a lookup. A member's later commits wait for them, because the last one wins.
    private final Map<Committer, CompletableFuture<?>> asking = new ConcurrentHashMap<>();

    /// The partition of a committed offset.
    public record Place(TopicPartition id, String topic) {}

    private record Committer(String group, String member) {}

    /// An offset beyond the known end of its log.
    ///
    /// @param index its position in the request
    private record Suspect(int index, Place place, OffsetCommit commit) {}

    /// The group's coordinator, on any broker. Calls fail with a [ProblemException] for the client.
    public interface Coordinator {
        CompletableFuture<CommitOffsetsResponse> commit(CommitOffsetsRequest request, long waitMillisMax);

        /// Fails if the request's member or epoch is not current. Stores nothing and returns no results.
        CompletableFuture<CommitOffsetsResponse> checkMember(CommitOffsetsRequest request, long waitMillisMax);
    }

    /// @param places finds a commit's partition; empty if there is no leader to ask for the log's end
    /// @param askMillisMax how long the partitions' leaders are waited for
    public OffsetCommits(
            Function<OffsetCommit, Optional<Place>> places,
            KnownEnds known,
            LogEnds ends,
            Coordinator coordinator,
            long askMillisMax) {
        this.places = places;
        this.known = known;
        this.ends = ends;
        this.coordinator = coordinator;
        this.askMillisMax = askMillisMax;
    }

    /// Returns the commit's partition if it exists and has a leader.
    public static Optional<Place> place(OffsetCommit commit, MetadataImage image) {
        if (commit.getPartition() < 0) {
            return Optional.empty();
        }
        return GroupTopics.id(commit.getTopic(), commit.getTopicId(), image)
                .map(topic -> new TopicPartition(topic, commit.getPartition()))
                .filter(id -> image.partition(id)
                        .flatMap(partition -> partition.leader())
                        .isPresent())
                .map(id -> new Place(id, image.topicName(id.topicId())));
    }

    /// Records that the partition's log has reached `end`.
    public void reached(TopicPartition partition, long end) {
        known.reached(partition, end);
    }

    /// Fails with a [ProblemException].
    ///
    /// @param waitMillisMax how long to look for the coordinator and to wait for its answer
    public CompletableFuture<CommitOffsetsResponse> commit(CommitOffsetsRequest request, long waitMillisMax) {
        var committer = new Committer(request.getGroupId(), request.getMemberId());
        if (!asking.containsKey(committer) && suspects(request).isEmpty()) {
            return coordinator.commit(request, waitMillisMax);
        }
        var answer = new CompletableFuture<CommitOffsetsResponse>();
        var former = asking.put(committer, answer);
        var turn = former == null
                ? CompletableFuture.completedFuture(true)
                : Timers.completeOnTimeout(former.handle((_, _) -> true), true, waitMillisMax, TimeUnit.MILLISECONDS);
        var _ = turn.thenComposeAsync(_ -> ask(request, waitMillisMax), RequestOrigin.keptBy(Runnable::run))
                .whenComplete((response, failure) -> {
                    asking.remove(committer, answer);
                    if (failure == null) {
                        answer.complete(response);
                    } else {
                        answer.completeExceptionally(Futures.cause(failure));
                    }
                });
        return answer;
    }

    private List<Suspect> suspects(CommitOffsetsRequest request) {
        if (request.getOffsetsCount() > GroupConfig.OFFSETS_PER_REQUEST_MAX) {
            return List.of(); // The coordinator refuses a request of this size.
        }
        List<Suspect> suspects = new ArrayList<>();
        for (var i = 0; i < request.getOffsetsCount(); i++) {
            var commit = request.getOffsets(i);
            if (commit.getNextOffset() > 0) {
                var index = i;
                places.apply(commit)
                        .filter(place -> !known.hasReached(place.id(), commit.getNextOffset()))
                        .ifPresent(place -> suspects.add(new Suspect(index, place, commit)));
            }
        }
        return suspects;
    }

    private CompletableFuture<CommitOffsetsResponse> ask(CommitOffsetsRequest request, long waitMillisMax) {
        var suspects = suspects(request);
        var queries = suspects.stream().map(OffsetCommits::query).toList();
        return Timers.completeOnTimeout(ends.list(queries).copy(), List.of(), askMillisMax, TimeUnit.MILLISECONDS)
                .thenComposeAsync(
                        listed -> commitOthers(request, refused(suspects, listed), waitMillisMax),
                        RequestOrigin.keptBy(Runnable::run));
    }

    private static ListOffsetsPartition query(Suspect suspect) {
        var id = suspect.place.id();
        return Positions.query(suspect.place.topic(), Uuids.bytes(id.topicId()), id.partition(), Positions.LATEST);
    }

    /// @param listed the log ends; empty if the leaders did not answer in time
    /// @return the problems by index in the request
    private Map<Integer, Problem> refused(List<Suspect> suspects, List<ListedOffset> listed) {
        Map<Integer, Problem> problems = new HashMap<>();
        for (var i = 0; i < listed.size(); i++) {
            var suspect = suspects.get(i);
            var end = listed.get(i);
            if (!end.hasOffset() || isFromEarlierLeader(end, suspect.commit)) {
                continue;
            }
            known.reached(suspect.place.id(), end.getOffset());
            if (suspect.commit.getNextOffset() > end.getOffset()) {
                problems.put(
                        suspect.index,
                        ServerProblems.commitBeyondEnd(
                                suspect.place.topic(),
                                suspect.commit.getPartition(),
                                suspect.commit.getNextOffset(),
                                end.getOffset()));
            }
        }
        return problems;
    }

    /// Returns whether a deposed leader has answered. That is so if the client has read records of a later epoch.
    private static boolean isFromEarlierLeader(ListedOffset end, OffsetCommit commit) {
        return commit.hasLeaderEpoch() && commit.getLeaderEpoch() > end.getLeaderEpoch();
    }

    private CompletableFuture<CommitOffsetsResponse> commitOthers(
            CommitOffsetsRequest request, Map<Integer, Problem> refused, long waitMillisMax) {
        if (refused.isEmpty()) {
            return coordinator.commit(request, waitMillisMax);
        }
        var others = request.toBuilder().clearOffsets();
        for (var i = 0; i < request.getOffsetsCount(); i++) {
            if (!refused.containsKey(i)) {
                others.addOffsets(request.getOffsets(i));
            }
        }
        var answer = others.getOffsetsCount() == 0
                ? coordinator.checkMember(request, waitMillisMax)
                : coordinator.commit(others.build(), waitMillisMax);
        return answer.thenApply(committed -> response(request, refused, committed));
    }

    private static CommitOffsetsResponse response(
            CommitOffsetsRequest request, Map<Integer, Problem> refused, CommitOffsetsResponse committed) {
        var response = committed.toBuilder().clearResults();
        var others = committed.getResultsList().iterator();
        for (var i = 0; i < request.getOffsetsCount(); i++) {
            var problem = refused.get(i);
            response.addResults(
                    problem == null
                            ? others.next()
                            : CommitResult.newBuilder()
                                    .setTopic(request.getOffsets(i).getTopic())
                                    .setPartition(request.getOffsets(i).getPartition())
                                    .setProblem(problem)
                                    .build());
        }
        return response.build();
    }
}
