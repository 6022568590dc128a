package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.Words.count;

import com.google.common.collect.Lists;
import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.ElectionResult;
import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.server.Uuids;
import io.weirlog.server.grpc.admin.Brokers;
import io.weirlog.server.grpc.admin.MetadataRequests;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.topic.LastGoodCopies;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.AlterReassignmentsResponse;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectLeadersResponse;
import io.weirlog.v1.ElectionOutcome;
import io.weirlog.v1.MoveResult;
import io.weirlog.v1.PartitionMove;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Plans elections and reassignments. A plan may cover more partitions than one call, and then makes several.
/// Only a single call keeps the request's id, by which a repeated confirmation is recognised.
final class MovePlans {
    static final String NO_LOSS =
            "No acknowledged record is lost. Writers and readers follow the new leaders after a short pause.";

    private static final int PARTITIONS_PER_CALL = 1_000;

    private MovePlans() {}

    static void elect(ElectLeadersRequest request, Draft<ElectLeadersResponse> plan) {
        if (request.getKindValue() > io.weirlog.v1.ElectionKind.ELECTION_KIND_PREFERRED_VALUE) {
            throw Status.UNIMPLEMENTED
                    .withDescription("only preferred elections have a plan")
                    .asRuntimeException();
        }
        var image = plan.image();
        var parts = Lists.partition(request.getPartitionsList(), PARTITIONS_PER_CALL);
        var rows = new ArrayList<List<String>>();
        int waiting = 0;
        for (var part : parts) {
            var ids = part.stream()
                    .map(one -> id(plan, image, one.getTopic(), one.getPartition()))
                    .toList();
            var command = new MetadataCommand.ElectLeaders(Uuids.newRequestId(), ElectionKind.PREFERRED, ids);
            var results =
                    ((MetadataReply.LeadersElected) MetadataRequests.accepted(image.dryRun(command), "")).results();
            waiting += Collections.frequency(results, ElectionResult.NOT_AVAILABLE);
            for (int i = 0; i < ids.size(); i++) {
                if (results.get(i) == ElectionResult.ELECTED) {
                    var partition = image.partition(ids.get(i)).orElseThrow();
                    rows.add(List.of(
                            name(image, ids.get(i)),
                            partition.leader().map(Object::toString).orElse("none"),
                            partition.replicas().getFirst().toString()));
                }
            }
        }
        if (rows.isEmpty()) {
            plan.nothingToDo("No partition can return to its preferred leader: there is nothing to move.");
        } else {
            plan.say("Partitions that return to their preferred leader: " + Words.number(rows.size()) + ". " + NO_LOSS);
            plan.table("Leaders", List.of("Partition", "Leader now", "After"), rows);
        }
        if (waiting > 0) {
            plan.warn("The preferred leader of " + count(waiting, "partition") + " is down, draining or not in sync.");
        }
        if (parts.size() > 1) {
            plan.carriedOutBy(() -> {
                var all = ElectLeadersResponse.newBuilder();
                parts.forEach(part -> all.mergeFrom(plan.call(
                        AdminServiceGrpc.getElectLeadersMethod(),
                        ElectLeadersRequest.newBuilder().addAllPartitions(part).build())));
                return all.build();
            });
        }
        plan.reports(done -> count(
                        Collections.frequency(done.getOutcomesList(), ElectionOutcome.ELECTION_OUTCOME_ELECTED),
                        "partition")
                + " of " + Words.number(rows.size()) + " got the preferred leader.");
    }

    static void reassign(AlterReassignmentsRequest request, Draft<AlterReassignmentsResponse> plan) {
        if (request.getMovesCount() == 0) {
            plan.nothingToDo("The replicas are where they should be: there is nothing to move.");
            return;
        }
        var image = plan.image();
        var parts = Lists.partition(request.getMovesList(), PARTITIONS_PER_CALL);
        var rows = new ArrayList<List<String>>();
        for (var part : parts) {
            var moves = part.stream().map(one -> move(plan, image, one)).toList();
            var refusals = LastGoodCopies.refusals(image, moves, plan.broker().reports())
                    .join();
            var command = new MetadataCommand.AlterReassignments(Uuids.newRequestId(), moves, request.getOnlySettled());
            var results = ((MetadataReply.Batch) MetadataRequests.accepted(image.dryRun(command), ""))
                    .results()
                    .iterator();
            for (var move : moves) {
                var name = name(image, move.partition());
                if (refusals.getOrDefault(move, results.next()) instanceof ItemResult.Refused(var reason, var why)) {
                    MetadataRequests.accepted(new MetadataReply.Rejected(reason, name + ": " + why), "");
                }
                var partition = image.partition(move.partition()).orElseThrow();
                rows.add(List.of(
                        name,
                        list(partition.replicas()),
                        move.target().map(MovePlans::list).orElse("as before its move")));
            }
        }
        plan.say("Partitions that move: " + Words.number(rows.size())
                + ". Their records are copied first; clients are not affected.");
        plan.table("Replicas", List.of("Partition", "Replicas now", "After"), rows);
        if (parts.size() > 1) {
            plan.carriedOutBy(() -> {
                var all = AlterReassignmentsResponse.newBuilder();
                parts.forEach(part -> all.mergeFrom(plan.call(
                        AdminServiceGrpc.getAlterReassignmentsMethod(),
                        request.toBuilder()
                                .clearRequestId()
                                .clearMoves()
                                .addAllMoves(part)
                                .build())));
                return all.build();
            });
        }
        plan.reports(done -> {
            var refused = done.getResultsList().stream()
                    .filter(MoveResult::hasProblem)
                    .toList();
            return refused.isEmpty()
                    ? "The partitions are moving."
                    : Words.number(refused.size()) + " of " + count(rows.size(), "move") + " did not start: "
                            + refused.getFirst().getProblem().getMessage();
        });
    }

    private static ReplicaMove move(Draft<?> plan, MetadataImage image, PartitionMove move) {
        var target = move.getTarget().getBrokerIdsList().stream()
                .map(id -> Brokers.require(image, id).id())
                .toList();
        return new ReplicaMove(
                id(plan, image, move.getTopic(), move.getPartition()),
                Optional.of(target).filter(_ -> move.hasTarget()));
    }

    private static TopicPartition id(Draft<?> plan, MetadataImage image, String topic, int partition) {
        var id = image.topic(topic)
                .filter(known ->
                        partition >= 0 && partition < known.partitions().size())
                .map(known -> new TopicPartition(known.id(), partition))
                .orElseThrow(() -> new ProblemException(plan.broker().topics().unknown(topic, partition)));
        plan.restsOn(id);
        return id;
    }

    private static String name(MetadataImage image, TopicPartition id) {
        return image.topicName(id.topicId()) + "-" + id.partition();
    }

    private static String list(List<BrokerId> brokers) {
        return brokers.stream().map(Object::toString).collect(Collectors.joining(", "));
    }
}
