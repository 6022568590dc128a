package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.v1.BrokerScrub;
import io.weirlog.v1.ScrubTopicRequest;
import io.weirlog.v1.ScrubTopicResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Answers `ScrubTopic`. The brokers with the replicas keep the progress, so any broker can answer the next request.
final class TopicScrubs {
    private final TopicLookup topics;
    private final BrokerObservations brokers;

    TopicScrubs(TopicLookup topics, BrokerObservations brokers) {
        this.topics = topics;
        this.brokers = brokers;
    }

    CompletableFuture<ScrubTopicResponse> scrub(ScrubTopicRequest request) {
        var named = new TopicLookup.Named(request.getTopic(), ByteString.EMPTY, OptionalInt.empty());
        var id = MetadataRequests.id(request.getRequestId()).value();
        return topics.onceKnown(
                List.of(named),
                () -> scrub(
                        id,
                        topics.require(named.topic(), named.topicId(), named.partition()),
                        request.getPartitionsList()));
    }

    private CompletableFuture<ScrubTopicResponse> scrub(UUID id, TopicImage topic, List<Integer> named) {
        int count = topic.partitions().size();
        var unknown = named.stream()
                .filter(partition -> partition < 0 || partition >= count)
                .findFirst();
        if (unknown.isPresent()) {
            throw new ProblemException(ServerProblems.unknownPartition(topic.name(), unknown.get(), count));
        }
        var replicas = replicas(
                topic, named.isEmpty() ? IntStream.range(0, count).boxed().toList() : new TreeSet<>(named));
        return brokers.scrub(topics.image(), id, topic.id(), replicas)
                .thenApply(answers -> answer(id, replicas.keySet(), answers.given()));
    }

    private static Map<BrokerId, List<Integer>> replicas(TopicImage topic, Collection<Integer> partitions) {
        var replicas = new TreeMap<BrokerId, List<Integer>>();
        for (int partition : partitions) {
            for (var broker : topic.partitions().get(partition).replicas()) {
                replicas.computeIfAbsent(broker, _ -> new ArrayList<>()).add(partition);
            }
        }
        return replicas;
    }

    private static ScrubTopicResponse answer(UUID id, Set<BrokerId> asked, Map<BrokerId, BrokerScrub> given) {
        var answer = ScrubTopicResponse.newBuilder()
                .setRequestId(Uuids.bytes(new TopicId(id)))
                .setDone(given.values().stream().allMatch(scrub -> scrub.getReplicasLeft() == 0));
        given.forEach((broker, scrub) -> answer.addBrokers(scrub.toBuilder().setBrokerId(broker.value())));
        asked.stream()
                .filter(broker -> !given.containsKey(broker))
                .forEach(broker -> answer.addSilentBrokers(broker.value()));
        return answer.build();
    }
}
