package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.Words.count;

import com.google.protobuf.ByteString;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.AlterTopicResponse;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreatePartitionsResponse;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.CreateTopicResponse;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.ListTopicConfigsRequest;
import io.weirlog.v1.TrashServiceGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Plans the changes of topics.
final class TopicPlans {
    static final List<Planner<?, ?>> ALL = List.of(
            new Planner<>(AdminServiceGrpc.getCreateTopicMethod(), TopicPlans::create),
            new Planner<>(AdminServiceGrpc.getAlterTopicMethod(), TopicPlans::alter),
            new Planner<>(AdminServiceGrpc.getCreatePartitionsMethod(), TopicPlans::addPartitions),
            new Planner<>(AdminServiceGrpc.getDeleteTopicMethod(), DeletionPlans::deleteTopic),
            new Planner<>(AdminServiceGrpc.getDeleteRecordsMethod(), DeletionPlans::deleteRecords),
            new Planner<>(TrashServiceGrpc.getRestoreTrashMethod(), TrashPlans::restore),
            new Planner<>(TrashServiceGrpc.getEmptyTrashMethod(), TrashPlans::empty));

    private TopicPlans() {}

    private static void create(CreateTopicRequest request, Draft<CreateTopicResponse> plan) {
        var configs = new TreeMap<>(plan.check().getParsedConfigsMap());
        var defaults = plan.broker().config().current().newTopics();
        boolean isPlaced = request.getReplicasCount() > 0;
        int partitions = isPlaced
                ? request.getReplicasCount()
                : request.hasPartitions() ? request.getPartitions() : defaults.partitions();
        int factor = isPlaced
                ? request.getReplicas(0).getBrokerIdsCount()
                : request.hasReplicationFactor()
                        ? request.getReplicationFactor()
                        : defaults.replicationFactor(plan.image());
        // The factor stays open, because only then does a topic get more replicas when the cluster grows.
        plan.pin(request.toBuilder().setPartitions(partitions).build());
        var size = count(partitions, "partition") + " and " + count(factor, "replica") + ".";
        plan.say("Topic " + request.getName() + " is created with " + size);
        plan.table(
                "Configs",
                List.of("Config", "Value"),
                configs.entrySet().stream()
                        .map(one -> List.of(one.getKey(), Words.value(one.getKey(), one.getValue())))
                        .toList());
        warnOfMissingUnits(request.getConfigsMap(), plan);
        plan.reports(_ -> "Topic " + request.getName() + " was created with " + size);
    }

    private static void alter(AlterTopicRequest request, Draft<AlterTopicResponse> plan) {
        var name = request.getName();
        var checked = plan.call(
                AdminServiceGrpc.getAlterTopicMethod(),
                request.toBuilder()
                        .setValidateOnly(true)
                        .setEstimateDeletion(true)
                        .build());
        restOnId(name, plan);
        var now = new HashMap<String, String>();
        var described = DescribeTopicRequest.newBuilder().setName(name).setMaxPartitions(0);
        plan.tryCall(AdminServiceGrpc.getDescribeTopicMethod(), described.build())
                .ifPresent(found -> found.getTopic()
                        .getConfigsList()
                        .forEach(one -> now.put(one.getKey(), Words.value(one.getKey(), one.getValue()))));
        var after = new TreeMap<String, String>();
        checked.getParsedConfigsMap().forEach((key, value) -> after.put(key, Words.value(key, value)));
        request.getDeleteConfigsList().forEach(key -> after.put(key, "default"));
        plan
                .call(AdminServiceGrpc.getListTopicConfigsMethod(), ListTopicConfigsRequest.getDefaultInstance())
                .getConfigsList()
                .stream()
                .filter(one -> request.getDeleteConfigsList().contains(one.getKey()))
                .forEach(one -> after.put(
                        one.getKey(), (Words.value(one.getKey(), one.getDefaultValue()) + " (default)").strip()));
        plan.table(
                "Plan",
                List.of("Config", "Now", "After"),
                after.entrySet().stream()
                        .map(one -> List.of(one.getKey(), now.getOrDefault(one.getKey(), "?"), one.getValue()))
                        .toList());
        warnOfMissingUnits(request.getSetConfigsMap(), plan);

        var deletion = checked.getDeletion();
        plan.restsOn(deletion.getUncountedPartitions() > 0);
        plan.loses(
                "records",
                deletion.getRecordsMax(),
                deletion.getWarningsList().stream().map(Words::sentence).collect(Collectors.joining(" ")),
                "That number has grown since the last plan. The change also deletes what is added until you confirm.");
        if (deletion.getWarningsCount() == 0) {
            plan.aside("This change deletes no stored record now.");
        } else {
            TopicReaders.list(name, "Readers miss the deleted records that they have not read yet.", plan);
        }
        var keys = String.join(", ", after.keySet());
        plan.reports(_ -> keys + " of " + name + (after.size() == 1 ? " is" : " are") + " changed.");
    }

    private static void warnOfMissingUnits(Map<String, String> typed, Draft<?> plan) {
        new TreeMap<>(typed).forEach((key, value) -> {
            if (key.endsWith("retention.ms") && value.matches("[1-9][0-9]{0,2}")) {
                plan.warn(value + " means " + count(Long.parseLong(value), "millisecond") + ". For days, enter " + value
                        + "d.");
            }
        });
    }

    private static void addPartitions(CreatePartitionsRequest request, Draft<CreatePartitionsResponse> plan) {
        plan.check();
        var name = request.getName();
        int before = restOnId(name, plan);
        plan.say(name + " will have " + count(request.getPartitions(), "partition") + " instead of " + before + ".");
        plan.say("Stored records stay where they are. New records with a key may go to another partition, so their"
                + " order relative to earlier records is lost.");
        TopicReaders.list(name, "Groups divide the partitions anew.", plan);
        plan.reports(_ -> name + " has " + count(request.getPartitions(), "partition") + ".");
    }

    /// Keeps the plan from applying to a later topic of this name. Returns the number of partitions.
    private static int restOnId(String name, Draft<?> plan) {
        var topic = plan.broker().topics().require(name, ByteString.EMPTY, OptionalInt.empty());
        plan.restsOn(topic.id());
        return topic.partitions().size();
    }
}
