package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.Words.count;

import com.google.common.collect.Lists;
import io.weirlog.common.Offset;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.Units;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.grpc.admin.DeleteRecordsCalls;
import io.weirlog.server.relay.Routes;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeleteRecordsResponse;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DeleteTopicResponse;
import io.weirlog.v1.DeletedRecords;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListOffsetsResponse;
import io.weirlog.v1.ListTrashRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.Problem;
import io.weirlog.v1.StartPosition;
import io.weirlog.v1.TrashEntry;
import io.weirlog.v1.TrashServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Plans the deletion of a topic or of its oldest records.
final class DeletionPlans {
    private static final int PARTITIONS_PER_CALL = 500;

    private DeletionPlans() {}

    /// The readable offsets of a partition, unless its leader has a problem.
    private record Span(long start, long end, Optional<Problem> problem) {}

    static void deleteTopic(DeleteTopicRequest request, Draft<DeleteTopicResponse> plan) {
        var name = request.getName();
        if (InternalTopics.isInternal(name)) {
            throw new ProblemException(ServerProblems.internalTopic(name));
        }
        var topic = plan.broker().topics().require(name, request.getTopicId(), OptionalInt.empty());
        plan.check(new MetadataCommand.DeleteTopic(Uuids.newRequestId(), topic.id()), name);
        plan.pin(request.toBuilder().setTopicId(Uuids.bytes(topic.id())).build());

        var led = topic.partitions().stream()
                .filter(one -> one.leader().isPresent())
                .map(one -> DeleteRecordsPartition.newBuilder()
                        .setTopic(name)
                        .setPartition(one.partition())
                        .build())
                .toList();
        var spans = spans(led, plan);
        long records = 0;
        int uncounted = topic.partitions().size();
        for (int i = 0; i < led.size(); i++) {
            var span = spans.get(i);
            if (span.problem.isEmpty()) {
                records += records(topic, led.get(i).getPartition(), span.start, span.end);
                uncounted--;
            }
        }
        long trashed = request.getErase() ? trashed(topic, plan) : 0;
        plan.loses(
                "records",
                records + trashed,
                "This deletes " + count(records, "record") + " in "
                        + count(topic.partitions().size(), "partition")
                        + ", on every broker."
                        + (trashed == 0 ? "" : " It also erases " + count(trashed, "record") + " from the trash."),
                "The topic is being written: all records that arrive until you confirm are deleted too.");
        if (uncounted > 0) {
            plan.loses(
                    "It also deletes the records of " + count(uncounted, "partition") + " that cannot be counted now.");
        }
        sayWhatStays(topic, request.getErase(), plan);
        if (CallRights.current().seesTopicConfigs(name) && TopicConfigs.isImporting(topic.configs())) {
            plan.warn("A restore or a migration has not finished this topic. It may hold the only copy of records.");
        }
        TopicReaders.list(name, "Writers get errors. Readers miss the records that they have not read yet.", plan);
        plan.reports(done -> name
                + (request.getErase() ? " is erased." : " is deleted.")
                + (done.getArchiveProblem().isEmpty() ? "" : " " + Words.sentence(done.getArchiveProblem())));
    }

    /// Resolves the high watermarks, so that records written meanwhile are not deleted.
    static void deleteRecords(DeleteRecordsRequest request, Draft<DeleteRecordsResponse> plan) {
        var pinned = request.toBuilder();
        var spans = spans(request.getPartitionsList(), plan);
        var topics = new LinkedHashMap<String, TopicImage>();
        var rows = new ArrayList<List<String>>();
        long total = 0;
        for (int i = 0; i < spans.size(); i++) {
            var asked = pinned.getPartitionsBuilder(i);
            var span = spans.get(i);
            var name = asked.getTopic() + "-" + asked.getPartition();
            var topic = plan.broker()
                    .topics()
                    .require(asked.getTopic(), asked.getTopicId(), OptionalInt.of(asked.getPartition()));
            topics.put(topic.name(), topic);
            ProblemException.throwIfPresent(DeleteRecordsCalls.mistake(asked.build()));
            ProblemException.throwIfPresent(refusal(asked.build(), topic, span, plan.image()));
            long before = asked.hasOffset() ? asked.getOffset() : span.end;
            if (before > span.end) {
                var beyond = ServerProblems.beyondHighWatermark(before, new Offset(span.start), new Offset(span.end));
                throw new ProblemException(beyond.toBuilder()
                        .setMessage(name + ": " + beyond.getMessage())
                        .build());
            }
            asked.setTopicId(Uuids.bytes(topic.id())).setOffset(before);
            long records = records(topic, asked.getPartition(), span.start, before);
            total += records;
            rows.add(Stream.of(name, span.start, Math.max(span.start, before), records)
                    .map(String::valueOf)
                    .toList());
        }
        if (rows.isEmpty()) {
            throw ProblemException.invalid("the request names no partition");
        }
        plan.pin(pinned.build());
        // Retention may move the starts meanwhile, which only lessens the loss.
        plan.asideTable("Plan", List.of("Partition", "Begins at", "Will begin at", "Offsets to delete"), rows);
        long trashed = request.getErase()
                ? topics.values().stream().mapToLong(one -> trashed(one, plan)).sum()
                : 0;
        plan.loses(
                "records",
                total + trashed,
                trashed == 0 ? "" : "This also erases up to " + count(trashed, "record") + " from the trash.",
                "More records have come before these offsets since the last plan.");
        if (!plan.image().trash().isOn()) {
            plan.loses("The trash is off.");
        }
        plan.carriedOutBy(() -> delete(request, plan));
        plan.reports(done -> done.getResultsList().stream().anyMatch(DeletedRecords::hasProblem)
                ? "Some partitions have not deleted their records."
                : "The records are deleted.");
    }

    /// Returns why the leader would refuse, as far as the metadata tells.
    private static Optional<Problem> refusal(
            DeleteRecordsPartition asked, TopicImage topic, Span span, MetadataImage image) {
        var configs = TopicConfigs.effective(topic.configs());
        var partition = topic.partitions().get(asked.getPartition());
        if (DelayedTopic.is(topic.name(), image)) {
            return Optional.of(ServerProblems.internalTopic(topic.name()));
        }
        if (!configs.list(TopicConfigs.CLEANUP_POLICY).contains("delete")) {
            return Optional.of(ServerProblems.onlyCompacted(topic.name()));
        }
        if (span.problem.isPresent()) {
            return span.problem;
        }
        if (!configs.isTiered() && partition.inSyncReplicas().size() < image.minInSync(topic, partition)) {
            return Optional.of(DeleteRecordsCalls.underMinInSync(asked));
        }
        boolean deletes = (asked.hasOffset() ? asked.getOffset() : span.end) > span.start;
        return deletes && (image.holdsRecords() || partition.review().isPending())
                ? Optional.of(DeleteRecordsCalls.held(topic.name(), image))
                : Optional.empty();
    }

    /// Fails as a whole if a leader is away, so that the client repeats the confirmation. Offsets make that safe.
    private static DeleteRecordsResponse delete(DeleteRecordsRequest request, Draft<?> plan) {
        var all = DeleteRecordsResponse.newBuilder();
        for (var some : Lists.partition(request.getPartitionsList(), PARTITIONS_PER_CALL)) {
            var part = request.toBuilder().clearPartitions().addAllPartitions(some);
            all.mergeFrom(plan.call(AdminServiceGrpc.getDeleteRecordsMethod(), part.build()));
        }
        ProblemException.throwIfPresent(all.getResultsList().stream()
                .map(DeletedRecords::getProblem)
                .filter(Routes::goesElsewhere)
                .findFirst());
        return all.build();
    }

    private static List<Span> spans(List<DeleteRecordsPartition> partitions, Draft<?> plan) {
        var spans = new ArrayList<Span>();
        for (var some : Lists.partition(partitions, PARTITIONS_PER_CALL)) {
            var starts =
                    offsets(some, StartPosition.newBuilder().setEarliest(StartPosition.Earliest.newBuilder()), plan);
            var ends = offsets(some, StartPosition.newBuilder().setLatest(StartPosition.Latest.newBuilder()), plan);
            for (int i = 0; i < some.size(); i++) {
                var problem = Stream.of(starts.get(i), ends.get(i))
                        .filter(ListedOffset::hasProblem)
                        .map(ListedOffset::getProblem)
                        .findFirst();
                spans.add(new Span(starts.get(i).getOffset(), ends.get(i).getOffset(), problem));
            }
        }
        return spans;
    }

    private static List<ListedOffset> offsets(
            List<DeleteRecordsPartition> partitions, StartPosition.Builder position, Draft<?> plan) {
        var request = ListOffsetsRequest.newBuilder().setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED);
        partitions.forEach(one -> request.addPartitionsBuilder()
                .setTopic(one.getTopic())
                .setPartition(one.getPartition())
                .setPosition(position));
        var unknown = ListedOffset.newBuilder()
                .setProblem(ServerProblems.invalidRequest("the partitions' offsets cannot be read for the plan"));
        return plan.tryCall(ConsumerServiceGrpc.getListOffsetsMethod(), request.build())
                .map(ListOffsetsResponse::getOffsetsList)
                .orElseGet(() -> Collections.nCopies(partitions.size(), unknown.build()));
    }

    /// Leaves out the offsets that failovers have skipped.
    private static long records(TopicImage topic, int partition, long from, long to) {
        return TopicConfigs.gaps(topic.configs()).of(partition).between(from, to);
    }

    /// Counts the topic's records in the trash, and says if there may be more.
    private static long trashed(TopicImage topic, Draft<?> plan) {
        var asked =
                ListTrashRequest.newBuilder().setTopic(topic.id().toString()).setRoutine(true);
        var trash = plan.tryCall(TrashServiceGrpc.getListTrashMethod(), asked.build());
        if (trash.filter(found -> found.getAbsentBrokersCount() == 0).isEmpty()
                || !CallRights.current().seesTopic(topic.name())) {
            plan.loses("The trash may have more records of " + topic.name() + ", which cannot be counted now.");
        }
        return trash.stream()
                .flatMap(found -> found.getEntriesList().stream())
                .mapToLong(TrashEntry::getRecords)
                .sum();
    }

    private static void sayWhatStays(TopicImage topic, boolean erases, Draft<?> plan) {
        var trash = plan.image().trash();
        boolean isArchived = CallRights.current().seesTopicConfigs(topic.name())
                && TopicConfigs.effective(topic.configs()).isArchived();
        if (!erases && trash.isOn()) {
            plan.say("The trash keeps them for up to " + Units.showDuration(Duration.ofMillis(trash.keepMillis()))
                    + ".");
        } else {
            plan.loses(isArchived ? "Records whose last upload fails cannot be restored." : "This cannot be undone.");
        }
        if (isArchived) {
            plan.say("The archive keeps its copy for at least archive.keep.ms.");
        }
    }
}
