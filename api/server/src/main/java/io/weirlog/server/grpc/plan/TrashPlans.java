package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.Words.count;

import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.config.Units;
import io.weirlog.v1.EmptyTrashRequest;
import io.weirlog.v1.EmptyTrashResponse;
import io.weirlog.v1.ListTrashRequest;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.TrashEntry;
import io.weirlog.v1.TrashKind;
import io.weirlog.v1.TrashServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Plans a restore from the trash, and the erasure of its entries.
final class TrashPlans {
    private TrashPlans() {}

    static void restore(RestoreTrashRequest request, Draft<RestoreResponse> plan) {
        var notes = new ArrayList<String>();
        var topic = run(request.toBuilder().setValidateOnly(true).build(), notes, plan)
                .getTopic();
        var listed = ListTrashRequest.newBuilder().setTopic(request.getTopic()).setRoutine(request.getRoutine());
        plan.call(TrashServiceGrpc.getListTrashMethod(), listed.build())
                .getEntriesList()
                .forEach(entry -> plan.restsOn(entry.getId()));
        plan.restsOn(topic.getName());
        long records = topic.getPartitionsList().stream()
                .mapToLong(one -> one.getEndOffset() - one.getStartOffset() - one.getGapOffsets())
                .sum();
        // A mistaken retention may still be adding to the entry.
        plan.sayRoughly("Topic " + topic.getName() + " gets up to " + count(records, "record")
                + " at their former offsets, in " + count(topic.getPartitionsCount(), "partition") + ".");
        var gaps = new ArrayList<List<String>>();
        long missing = 0;
        for (var partition : topic.getPartitionsList()) {
            for (var range : partition.getMissingList()) {
                missing += range.getEndOffset() - range.getStartOffset();
                var cause =
                        range.getCause().name().replace("MISSING_CAUSE_", "").replace('_', ' ');
                gaps.add(List.of(
                        String.valueOf(partition.getPartition()),
                        range.getStartOffset() + " to " + (range.getEndOffset() - 1),
                        cause.toLowerCase(Locale.ROOT)));
            }
        }
        plan.loses(
                "missing",
                missing,
                missing == 0 ? "" : "It lacks " + count(missing, "offset") + ".",
                "More may be missing by the time you confirm.");
        plan.asideTable("Missing", List.of("Partition", "Offsets", "Cause"), gaps);
        notes.forEach(plan::sayRoughly);
        var later = new ArrayList<String>();
        plan.carriedOutBy(() -> run(request, later, plan));
        plan.reports(done -> Stream.concat(
                        Stream.of(done.getTopic().getName() + " is restored."),
                        later.stream().filter(note -> !notes.contains(note)))
                .collect(Collectors.joining(" ")));
    }

    /// Returns the last response, which has the topic, and fails if the restore has failed.
    private static RestoreResponse run(RestoreTrashRequest request, List<String> notes, Draft<?> plan) {
        var responses = plan.stream(TrashServiceGrpc.getRestoreTrashMethod(), request);
        for (var response : responses) {
            var failure = response.getFailure() + response.getTopic().getFailure();
            if (!failure.isEmpty()) {
                throw RestoreProblems.refused(failure);
            }
            if (response.hasNote()) {
                notes.add(Words.sentence(response.getNote()));
            }
        }
        return responses.getLast();
    }

    static void empty(EmptyTrashRequest request, Draft<EmptyTrashResponse> plan) {
        var checked = plan.check();
        var entries = checked.getEntriesList();
        var listed = ListTrashRequest.newBuilder().setTopic(request.getTopic());
        var absent =
                plan.call(TrashServiceGrpc.getListTrashMethod(), listed.build()).getAbsentBrokersList();
        if (entries.isEmpty() && checked.getWarningsCount() == 0 && absent.isEmpty()) {
            plan.nothingToDo("The trash has nothing that you may erase.");
            return;
        }
        entries.forEach(entry -> plan.restsOn(entry.getId()));
        plan.asideTable(
                "Plan",
                List.of("Topic", "Deleted", "Records", "Size"),
                entries.stream()
                        .map(one -> List.of(
                                one.getTopic(),
                                one.getKind() == TrashKind.TRASH_KIND_TOPIC ? "topic" : "records",
                                Words.number(one.getRecords()),
                                Units.showSize(one.getSizeBytes())))
                        .toList());
        checked.getWarningsList().forEach(warning -> plan.warn(Words.sentence(warning)));
        if (!absent.isEmpty()) {
            plan.warn("No answer from " + brokers(absent) + ", whose records are erased too.");
        }
        plan.loses(
                "records",
                entries.stream().mapToLong(TrashEntry::getRecords).sum(),
                count(entries.size(), "entry is", "entries are") + " erased from all disks. This cannot be undone.",
                "The entries still grow: all records that they get until you confirm are erased too.");
        plan.reports(done -> count(done.getEntriesCount(), "entry was", "entries were") + " erased."
                + (done.getPendingBrokersCount() == 0
                        ? ""
                        : " That is pending on " + brokers(done.getPendingBrokersList())
                                + ": a broker that is away or busy finishes by itself."));
    }

    private static String brokers(List<Integer> ids) {
        return ids.stream()
                .map(String::valueOf)
                .collect(Collectors.joining(", ", ids.size() == 1 ? "broker " : "brokers ", ""));
    }
}
