package io.weirlog.server.topic;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.internal.v1.CountExpiringRequest;
import io.weirlog.internal.v1.CountExpiringResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.SwitchOffRules;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.v1.DeletionEstimate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Asks a topic's leaders how many records a change of its configs would delete.
public record DeletionEstimates(NodeIdentity identity, BrokerFanOut fanOut, ExpiringRecords own) {
    /// The Java client gives each attempt three seconds.
    static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    private static final CountExpiringResponse NOTHING = CountExpiringResponse.getDefaultInstance();

    /// Completes normally within [#ANSWER_MAX]. A partition whose leader does not answer stays uncounted.
    ///
    /// @param command a change that the image accepts
    /// @param seesOffsets whether the caller may know how many records the topic has
    public CompletableFuture<DeletionEstimate> of(
            MetadataImage image, TopicImage topic, MetadataCommand.AlterTopicConfigs command, boolean seesOffsets) {
        var changed =
                new TopicImage(topic.name(), topic.id(), topic.partitions(), SwitchOffRules.requested(topic, command));
        var risk = ConfigRisk.of(topic, changed, own.settings());
        if (!risk.mayDelete()) {
            return CompletableFuture.completedFuture(DeletionEstimate.getDefaultInstance());
        }
        if (!seesOffsets) {
            return CompletableFuture.completedFuture(
                    risk.estimate(NOTHING, "counting them needs DESCRIBE on the topic"));
        }
        var led = new TreeMap<BrokerId, List<Integer>>();
        topic.partitions()
                .forEach(one -> one.leader()
                        .ifPresent(leader -> led.computeIfAbsent(leader, _ -> new ArrayList<>())
                                .add(one.partition())));
        var answers = led.entrySet().stream()
                .map(leader -> ask(image, changed, leader.getKey(), leader.getValue()))
                .toList();
        return Futures.all(answers)
                .thenApply(all -> risk.estimate(
                        all.stream().reduce(NOTHING, ExpiringRecords::sum),
                        "a leader is absent or slow, or cannot read its log or the archive"));
    }

    private CompletableFuture<CountExpiringResponse> ask(
            MetadataImage image, TopicImage changed, BrokerId leader, List<Integer> partitions) {
        var request = CountExpiringRequest.newBuilder()
                .setCaller(identity.callerTo(leader))
                .setTopicId(Uuids.bytes(changed.id()))
                .addAllPartitions(partitions)
                .putAllConfigs(changed.configs())
                .build();
        return fanOut.ask(
                        image, leader::equals, () -> own.count(request), (service, _) -> service.countExpiring(request))
                .thenApply(answers -> answers.given().getOrDefault(leader, NOTHING))
                .completeOnTimeout(NOTHING, ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }
}
