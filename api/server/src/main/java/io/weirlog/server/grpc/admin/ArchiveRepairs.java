package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.VerifyArchiveResponse;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.status.ArchiveLosses;
import io.weirlog.server.status.ArchiveReporter;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.server.status.LocalArchiveRepairs;
import io.weirlog.v1.RepairArchiveRequest;
import io.weirlog.v1.RepairArchiveResponse;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Answers `RepairArchive`. The brokers with the replicas keep the progress, so any broker can answer the next request.
record ArchiveRepairs(TopicLookup topics, BrokerObservations brokers) {
    CompletableFuture<RepairArchiveResponse> repair(RepairArchiveRequest request) {
        LocalArchiveRepairs.validate(request);
        var named = new TopicLookup.Named(
                request.getTopic(),
                ByteString.EMPTY,
                request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty());
        var identified = request.toBuilder()
                .setRequestId(
                        Uuids.bytes(MetadataRequests.id(request.getRequestId()).value()))
                .build();
        return topics.onceKnown(
                List.of(named),
                () -> repair(topics.require(named.topic(), named.topicId(), named.partition()), identified));
    }

    private CompletableFuture<RepairArchiveResponse> repair(TopicImage topic, RepairArchiveRequest request) {
        var image = topics.image();
        if (!ArchiveReporter.isArchived(topic)) {
            throw ProblemException.invalid("topic '" + topic.name() + "' is not archived");
        }
        if (request.hasGiveUp() && TopicConfigs.effective(topic.configs()).isCompacted()) {
            throw ProblemException.invalid(
                    "the backup of a compacted topic is uploaded anew, so nothing needs to be given up");
        }
        var asked = topic.partitions().stream()
                .filter(one -> !request.hasPartition() || one.partition() == request.getPartition())
                .flatMap(one -> one.replicas().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        return brokers.repairArchive(image, topic.id(), request, asked)
                .thenApply(answers -> answer(request, asked, answers.given()));
    }

    private RepairArchiveResponse answer(
            RepairArchiveRequest request, Set<BrokerId> asked, Map<BrokerId, VerifyArchiveResponse> given) {
        // A broker that has not seen another one's repair yet still reports the loss.
        long repairIndex = given.values().stream()
                .mapToLong(VerifyArchiveResponse::getRepairIndex)
                .max()
                .orElse(0);
        var answer = RepairArchiveResponse.newBuilder()
                .setRequestId(request.getRequestId())
                .setDone(
                        given.values().stream().allMatch(one -> one.getDone() && one.getMetadataIndex() >= repairIndex))
                .addAllLosses(ArchiveLosses.merge(
                        given.values().stream().flatMap(one -> one.getLossesList().stream()),
                        LocalArchiveRepairs.LOSSES_MAX));
        for (var broker : asked) {
            var one = given.get(broker);
            var problem = one == null
                    ? "it does not answer" + brokers.contacts(topics.image(), List.of(broker))
                    : one.getProblem();
            if (!problem.isEmpty()) {
                answer.addProblems("broker " + broker + ": " + problem);
            }
        }
        return answer.build();
    }
}
