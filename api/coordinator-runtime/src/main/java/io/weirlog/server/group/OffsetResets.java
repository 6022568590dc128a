package io.weirlog.server.group;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Positions;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.OffsetReset;
import io.weirlog.v1.OffsetResetResult;
import io.weirlog.v1.Problem;
import io.weirlog.v1.SetOffsetsRequest;
import io.weirlog.v1.SetOffsetsResponse;
import io.weirlog.v1.StartPosition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Resets a group's offsets to a position, a timestamp, an age or a relative shift. Resolves each target at the
/// partition's leader, then has the coordinator store the offsets.
public final class OffsetResets {
    private static final int OFFSETS_MAX = 10_000;
    private static final String STOPPED = "no partition is moved, because of ";

    private final TopicLookup topics;
    private final CoordinatorCalls<GroupRequest, GroupReply> calls;
    private final LogEnds ends;
    private final InstantSource clock;

    public OffsetResets(
            TopicLookup topics, CoordinatorCalls<GroupRequest, GroupReply> calls, LogEnds ends, InstantSource clock) {
        this.topics = topics;
        this.calls = calls;
        this.ends = ends;
        this.clock = clock;
    }

    /// A partition whose offset is being reset, with the lookup results so far.
    private static final class Wanted {
        final OffsetReset reset;
        Optional<CommittedOffset> committed = Optional.empty();
        OptionalLong old = OptionalLong.empty();
        OptionalLong found = OptionalLong.empty();
        Optional<Problem> problem = Optional.empty();

        Wanted(OffsetReset reset) {
            this.reset = reset;
        }

        String key() {
            return reset.getTopic() + "/" + reset.getPartition();
        }
    }

    /// Fails with a [ProblemException].
    public CompletableFuture<SetOffsetsResponse> set(SetOffsetsRequest request, long waitMillisMax) {
        List<Wanted> wanted = new ArrayList<>();
        var problem = expand(request, wanted);
        if (problem.isPresent()) {
            return ProblemException.failed(problem.get());
        }
        return committed(request.getGroupId(), waitMillisMax)
                .thenCompose(old -> {
                    if (request.getOnlyNewGroup() && !old.isEmpty()) {
                        throw ProblemException.invalid(
                                "group '%s' already exists: choose another name, or seek that group"
                                        .formatted(request.getGroupId()));
                    }
                    wanted.forEach(one -> one.committed = Optional.ofNullable(old.get(one.key())));
                    return lookedUp(wanted);
                })
                .thenComposeAsync(_ -> setFound(request, wanted, waitMillisMax), RequestOrigin.keptBy(Runnable::run));
    }

    /// Expands the request into one entry per partition.
    private Optional<Problem> expand(SetOffsetsRequest request, List<Wanted> wanted) {
        for (var reset : request.getOffsetsList()) {
            var number = reset.hasPartition() ? OptionalInt.of(reset.getPartition()) : OptionalInt.empty();
            if (reset.getToCase() == OffsetReset.ToCase.TO_NOT_SET) {
                return Optional.of(ServerProblems.invalidRequest(
                        "a reset of '" + reset.getTopic() + "' sets neither `position` nor `age` nor `shift_by`"));
            }
            switch (topics.find(reset.getTopic(), reset.getTopicId(), number)) {
                case TopicLookup.Found.Nothing(var problem) -> {
                    return Optional.of(problem);
                }
                case TopicLookup.Found.Topic(var topic) ->
                    numbers(topic, number)
                            .forEach(partition -> wanted.add(new Wanted(reset.toBuilder()
                                    .setTopic(topic.name())
                                    .setPartition(partition)
                                    .build())));
            }
        }
        return wanted.isEmpty() || wanted.size() > OFFSETS_MAX
                ? Optional.of(ServerProblems.invalidRequest(
                        "a request sets 1 to " + OFFSETS_MAX + " partitions, not " + wanted.size()))
                : Optional.empty();
    }

    private static IntStream numbers(TopicImage topic, OptionalInt number) {
        return number.isPresent()
                ? IntStream.of(number.getAsInt())
                : IntStream.range(0, topic.partitions().size());
    }

    private CompletableFuture<Map<String, CommittedOffset>> committed(String group, long waitMillisMax) {
        var request = FetchOffsetsRequest.newBuilder().setGroupId(group).build();
        return calls.call(GroupRpcs.FETCH_OFFSETS, request, waitMillisMax)
                .thenApply(FetchOffsetsResponse::getOffsetsList)
                .thenApply(offsets -> {
                    Map<String, CommittedOffset> all = new HashMap<>();
                    for (CommittedOffset offset : offsets) {
                        all.put(offset.getTopic() + "/" + offset.getPartition(), offset);
                    }
                    return all;
                });
    }

    private CompletableFuture<Void> lookedUp(List<Wanted> wanted) {
        List<ListOffsetsPartition> queries = new ArrayList<>();
        for (var one : wanted) {
            queries.add(query(one, Positions.EARLIEST));
            queries.add(query(one, Positions.LATEST));
            queries.add(query(one, time(one.reset)));
        }
        return ends.list(queries).thenAccept(listed -> {
            var next = listed.iterator();
            wanted.forEach(one -> decide(one, next.next(), next.next(), next.next()));
        });
    }

    private static ListOffsetsPartition query(Wanted wanted, StartPosition position) {
        return Positions.query(wanted.reset.getTopic(), wanted.reset.getPartition(), position);
    }

    /// Returns the timestamp to look up. A reset without one gets a placeholder query whose offset is ignored.
    private StartPosition time(OffsetReset reset) {
        var position = StartPosition.newBuilder();
        return switch (reset.getToCase()) {
            case AGE ->
                position.setTimestamp(ProtoTimes.timestamp(clock.millis() - ProtoTimes.millis(reset.getAge())))
                        .build();
            case POSITION -> reset.getPosition().hasTimestamp() ? reset.getPosition() : Positions.LATEST;
            case SHIFT_BY, TO_NOT_SET -> Positions.LATEST;
        };
    }

    private static void decide(Wanted one, ListedOffset earliest, ListedOffset latest, ListedOffset atTime) {
        one.committed
                .flatMap(offset -> NegativeOffsets.resolved(offset, earliest, latest))
                .ifPresent(offset -> one.old = OptionalLong.of(offset.getNextOffset()));
        if (!earliest.hasOffset() || !latest.hasOffset()) {
            one.problem = Optional.of(earliest.hasProblem() ? earliest.getProblem() : latest.getProblem());
            return;
        }
        // A failed search, such as one in an unavailable archive, does not mean that no later record exists.
        if (atTime.hasProblem()) {
            one.problem = Optional.of(atTime.getProblem());
            return;
        }
        var start = earliest.getOffset();
        var end = latest.getOffset();
        switch (one.reset.getToCase()) {
            case POSITION -> decidePosition(one, start, end, atTime);
            case AGE -> one.found = OptionalLong.of(atTime.hasOffset() ? atTime.getOffset() : end);
            case SHIFT_BY -> {
                var from = one.old.orElse(start);
                // Clamp the shift instead of the sum, which could overflow.
                one.found = OptionalLong.of(from + Math.clamp(one.reset.getShiftBy(), start - from, end - from));
            }
            case TO_NOT_SET -> throw new IllegalStateException("refused before");
        }
    }

    private static void decidePosition(Wanted one, long start, long end, ListedOffset atTime) {
        var position = one.reset.getPosition();
        switch (position.getPositionCase()) {
            case EARLIEST, POSITION_NOT_SET -> one.found = OptionalLong.of(start);
            case LATEST -> one.found = OptionalLong.of(end);
            case TIMESTAMP -> one.found = OptionalLong.of(atTime.hasOffset() ? atTime.getOffset() : end);
            case OFFSET -> {
                if (position.getOffset() < start || position.getOffset() > end) {
                    one.problem = Optional.of(
                            ServerProblems.offsetOutOfRange(position.getOffset(), new Offset(start), new Offset(end)));
                } else {
                    one.found = OptionalLong.of(position.getOffset());
                }
            }
        }
    }

    private CompletableFuture<SetOffsetsResponse> setFound(
            SetOffsetsRequest request, List<Wanted> wanted, long waitMillisMax) {
        var found = wanted.stream().filter(one -> one.found.isPresent()).toList();
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(response(wanted, SetOffsetsResponse.getDefaultInstance()));
        }
        var looked = SetOffsetsRequest.newBuilder()
                .setGroupId(request.getGroupId())
                .setValidateOnly(request.getValidateOnly())
                .setRouting(request.getRouting())
                .setRequestId(request.getRequestId());
        for (var one : found) {
            looked.addOffsets(
                    one.reset.toBuilder().setPosition(StartPosition.newBuilder().setOffset(one.found.getAsLong())));
        }
        // The coordinator decides on each partition separately, so it checks them all first.
        var check = looked.clone().setValidateOnly(true).build();
        return calls.call(GroupRpcs.SET_OFFSETS, check, waitMillisMax)
                .thenApply(set -> refusedAsWhole(response(wanted, set)))
                .thenComposeAsync(
                        checked -> request.getValidateOnly()
                                        || checked.getResults(0).hasProblem()
                                ? CompletableFuture.completedFuture(checked)
                                : calls.call(GroupRpcs.SET_OFFSETS, looked.build(), waitMillisMax)
                                        .thenApply(set -> response(wanted, set)),
                        RequestOrigin.keptBy(Runnable::run));
    }

    /// Returns the first problem of the results, with the name of its partition.
    public static Optional<Problem> refusal(SetOffsetsResponse response) {
        return response.getResultsList().stream()
                .filter(OffsetResetResult::hasProblem)
                .min(Comparator.comparing(one -> one.getProblem().getMessage().startsWith(STOPPED)))
                .map(one -> one.getProblem().toBuilder()
                        .setMessage(STOPPED + one.getTopic() + "-" + one.getPartition() + ": "
                                + one.getProblem().getMessage())
                        .build());
    }

    private static SetOffsetsResponse refusedAsWhole(SetOffsetsResponse checked) {
        var whole = checked.toBuilder();
        refusal(checked)
                .ifPresent(problem -> whole.getResultsBuilderList().stream()
                        .filter(one -> !one.hasProblem())
                        .forEach(one -> one.clearNewOffset().setProblem(problem)));
        return whole.build();
    }

    private static SetOffsetsResponse response(List<Wanted> wanted, SetOffsetsResponse set) {
        var response = SetOffsetsResponse.newBuilder();
        if (set.hasCoordinator()) {
            response.setCoordinator(set.getCoordinator());
        }
        var results = set.getResultsList().iterator();
        for (var one : wanted) {
            var result = one.found.isPresent()
                    ? results.next().toBuilder()
                    : OffsetResetResult.newBuilder()
                            .setTopic(one.reset.getTopic())
                            .setPartition(one.reset.getPartition())
                            .setProblem(one.problem.orElseThrow());
            if (one.found.isEmpty()
                    || one.committed.filter(CommittedOffset::hasNegativeOffset).isPresent()) {
                one.old.ifPresent(result::setOldOffset);
            }
            response.addResults(result);
        }
        return response.build();
    }
}
