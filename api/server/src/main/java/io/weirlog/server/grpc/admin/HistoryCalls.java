package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.internal.v1.Observed;
import io.weirlog.internal.v1.ReadHistoryRequest;
import io.weirlog.internal.v1.ReadHistoryResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.history.LagRows;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.v1.DescribeHistoryRequest;
import io.weirlog.v1.DescribeHistoryResponse;
import io.weirlog.v1.HistoryPoint;
import io.weirlog.v1.ListGroupLagsRequest;
import io.weirlog.v1.ListGroupLagsResponse;
import io.weirlog.v1.MeasuredGroup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Merges the brokers' histories and their latest measurements of groups, within the caller's rights.
final class HistoryCalls {
    private static final int GROUPS_DEFAULT = 100;
    private static final int GROUPS_MAX = 10_000;

    private final TopicLookup topics;
    private final BrokerObservations brokers;

    HistoryCalls(TopicLookup topics, BrokerObservations brokers) {
        this.topics = topics;
        this.brokers = brokers;
    }

    CompletableFuture<DescribeHistoryResponse> describeHistory(DescribeHistoryRequest request) {
        var image = topics.image();
        // Traffic is summed. Groups and queues take the maximum: two brokers measure them when a coordinator moves.
        BinaryOperator<Float> merge = request.hasGroupId() || request.hasQueue() ? Math::max : Float::sum;
        var asked = (request.hasBrokerId()
                        ? Stream.of(Brokers.require(image, request.getBrokerId()))
                        : image.brokers().stream())
                .map(BrokerImage::id)
                .collect(Collectors.toSet());
        return brokers.history(image, question(image, request).build(), asked::contains)
                .thenApply(answers -> {
                    var given = answers.given().values();
                    var points = new TreeMap<Long, HistoryPoint>();
                    given.stream()
                            .flatMap(answer -> answer.getPointsList().stream())
                            .forEach(point -> points.merge(
                                    point.getTime().getSeconds(), point, (one, other) -> merged(one, other, merge)));
                    return DescribeHistoryResponse.newBuilder()
                            .addAllColumns(columns(request))
                            .addAllPoints(points.values())
                            .setIncomplete(given.size() < asked.size()
                                    || given.stream().anyMatch(ReadHistoryResponse::getOverflowed))
                            .build();
                });
    }

    private ReadHistoryRequest.Builder question(MetadataImage image, DescribeHistoryRequest request) {
        return switch (request.getSubjectCase()) {
            case TOPIC -> {
                var topic = topics.require(request.getTopic(), ByteString.EMPTY, OptionalInt.empty());
                yield ReadHistoryRequest.newBuilder().addTopicIds(Uuids.bytes(topic.id()));
            }
            case GROUP_ID -> visibleTopics(image).setGroupId(request.getGroupId());
            case QUEUE -> ReadHistoryRequest.newBuilder().setQueue(request.getQueue());
            case BROKER_ID, SUBJECT_NOT_SET -> visibleTopics(image);
        };
    }

    /// The totals include deleted topics, so they need the right to describe the cluster too, as `/metrics` does.
    private static ReadHistoryRequest.Builder visibleTopics(MetadataImage image) {
        var rights = CallRights.current();
        var visible = image.topics().stream()
                .filter(topic -> rights.seesTopic(topic.name()))
                .toList();
        var question = ReadHistoryRequest.newBuilder();
        if (visible.size() == image.topics().size()
                && rights.sees(ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME)) {
            return question.setAllTopics(true);
        }
        visible.forEach(topic -> question.addTopicIds(Uuids.bytes(topic.id())));
        return question;
    }

    private static List<String> columns(DescribeHistoryRequest request) {
        return switch (request.getSubjectCase()) {
            case TOPIC, BROKER_ID, SUBJECT_NOT_SET -> List.of("bytes_written_per_second", "bytes_read_per_second");
            case GROUP_ID -> List.of("lag_records", "lag_seconds");
            case QUEUE -> List.of("ready", "leased", "oldest_seconds");
        };
    }

    private static HistoryPoint merged(HistoryPoint one, HistoryPoint other, BinaryOperator<Float> merge) {
        var point = one.toBuilder();
        for (int i = 0; i < Math.min(one.getValuesCount(), other.getValuesCount()); i++) {
            point.setValues(i, merge.apply(one.getValues(i), other.getValues(i)));
        }
        return point.build();
    }

    CompletableFuture<ListGroupLagsResponse> listGroupLags(ListGroupLagsRequest request) {
        if (request.getMaxGroups() < 0 || request.getMaxGroups() > GROUPS_MAX) {
            throw ProblemException.invalid(
                    "`max_groups` must be between 0 and " + GROUPS_MAX + ", not " + request.getMaxGroups());
        }
        var rights = CallRights.current();
        return brokers.askAll(topics.image(), Observed.OBSERVED_GROUP_LAGS).thenApply(answers -> {
            var given = answers.given().values();
            // A former coordinator reports a group until its next round, so brokers' figures are not added up.
            var groups = new HashMap<String, MeasuredGroup>();
            given.forEach(answer -> groups.putAll(visibleGroups(answer, request.getTopic(), rights)));
            return ListGroupLagsResponse.newBuilder()
                    .addAllGroups(groups.values().stream()
                            .sorted(LagRows.URGENT_FIRST)
                            .limit(request.getMaxGroups() == 0 ? GROUPS_DEFAULT : request.getMaxGroups())
                            .toList())
                    .setIncomplete(!answers.silent().isEmpty()
                            || !given.stream()
                                    .allMatch(answer -> answer.getGroupLags().getComplete()))
                    .build();
        });
    }

    private static Map<String, MeasuredGroup> visibleGroups(
            ObserveBrokerResponse answer, String topic, CallRights rights) {
        return answer.getGroupLags().getRowsList().stream()
                .filter(row -> topic.isEmpty() || row.getTopic().equals(topic))
                .filter(row -> rights.sees(ResourceType.GROUP, row.getGroupId()) && rights.seesTopic(row.getTopic()))
                .collect(Collectors.toMap(MeasuredGroup::getGroupId, row -> row, LagRows::sum));
    }
}
