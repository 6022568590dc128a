package io.weirlog.server.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.LoadReport;
import io.weirlog.internal.v1.MoveReplicasRequest;
import io.weirlog.internal.v1.ObserveBrokerRequest;
import io.weirlog.internal.v1.Observed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.balance.BalanceMachine.Placement;
import io.weirlog.metadata.balance.Survey;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Asks brokers for their load, and for the directories of replicas. Each call blocks for at most five seconds.
public final class BalanceCalls {
    private final NodeIdentity identity;
    private final BrokerFanOut fanOut;

    public BalanceCalls(NodeIdentity identity, BrokerFanOut fanOut) {
        this.identity = identity;
        this.fanOut = fanOut;
    }

    /// @param detailed the brokers that are to list their replicas
    public Survey survey(MetadataImage image, Predicate<BrokerId> detailed) {
        var listing =
                image.brokers().stream().map(BrokerImage::id).filter(detailed).collect(Collectors.toSet());
        var answers = fanOut.ask(
                image,
                _ -> true,
                (service, broker) -> report(service.observeBroker(ObserveBrokerRequest.newBuilder()
                                .setCaller(identity.callerTo(broker))
                                .setObserved(
                                        listing.contains(broker)
                                                ? Observed.OBSERVED_LOAD_DETAILS
                                                : Observed.OBSERVED_LOAD)
                                .build())
                        .getLoad()));
        return new Survey(answers.join().given());
    }

    private static Survey.Report report(LoadReport load) {
        var disks = new ArrayList<Survey.Disk>();
        var replicas = new HashMap<TopicPartition, Survey.Replica>();
        for (var disk : load.getDisksList()) {
            disks.add(new Survey.Disk(
                    disk.getPath(),
                    disk.getTotalBytes(),
                    disk.getFreeBytes(),
                    disk.getCordoned(),
                    disk.getFailed(),
                    disk.getLate()));
            for (var replica : disk.getReplicasList()) {
                Uuids.partition(replica.getTopicId(), replica.getPartition())
                        .ifPresent(id -> replicas.put(id, new Survey.Replica(replica.getSizeBytes(), disk.getPath())));
            }
        }
        var traffic = new HashMap<TopicPartition, Survey.Traffic>();
        for (var rate : load.getTrafficList()) {
            Uuids.partition(rate.getTopicId(), rate.getPartition())
                    .ifPresent(id -> traffic.put(
                            id, new Survey.Traffic(rate.getWrittenBytesPerSecond(), rate.getReadBytesPerSecond())));
        }
        return new Survey.Report(
                disks,
                replicas,
                traffic,
                positive(load.getRecentMicros()),
                positive(load.getUsualMicros()),
                positive(load.getMoveBytesPerSecond()),
                load.getDamagedList().stream()
                        .flatMap(replica -> Uuids.partition(replica.getTopicId(), replica.getPartition()).stream())
                        .collect(Collectors.toSet()));
    }

    private static OptionalLong positive(long value) {
        return value > 0 ? OptionalLong.of(value) : OptionalLong.empty();
    }

    /// Returns the placements that were refused, with the reasons.
    Map<Placement, String> place(MetadataImage image, List<Placement> placements) {
        var byBroker = placements.stream().collect(Collectors.groupingBy(Placement::broker));
        var answers = fanOut.ask(image, byBroker::containsKey, (service, broker) -> {
            var request = MoveReplicasRequest.newBuilder().setCaller(identity.callerTo(broker));
            for (var placement : byBroker.getOrDefault(broker, List.of())) {
                request.addReplicasBuilder()
                        .setPath(placement.directory())
                        .getLogBuilder()
                        .setTopicId(Uuids.bytes(placement.partition().topicId()))
                        .setPartition(placement.partition().partition());
            }
            return service.moveReplicas(request.build()).getResultsList();
        });
        var refused = new LinkedHashMap<Placement, String>();
        answers.join().given().forEach((broker, results) -> {
            for (int i = 0; i < results.size(); i++) {
                if (results.get(i).hasProblem()) {
                    refused.put(
                            byBroker.getOrDefault(broker, List.of()).get(i),
                            results.get(i).getProblem().getMessage());
                }
            }
        });
        return refused;
    }
}
