package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.Words.count;

import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreatePartitionsResponse;
import java.util.List;

/// Plans the changes of topics.
final class TopicPlans {
    static final List<Planner<?, ?>> ALL =
            List.of(new Planner<>(AdminServiceGrpc.getCreatePartitionsMethod(), TopicPlans::addPartitions));

    private TopicPlans() {}

    private static void addPartitions(CreatePartitionsRequest request, Draft<CreatePartitionsResponse> plan) {
        plan.check();
        var name = request.getName();
        var topic = plan.image().topic(name).orElseThrow();
        plan.restsOn(topic.id());
        plan.say(name + " will have " + count(request.getPartitions(), "partition") + " instead of "
                + topic.partitions().size() + ".");
        plan.say("Stored records stay where they are. New records with a key may go to another partition, so their"
                + " order relative to earlier records is lost. Groups divide the partitions anew.");
        plan.reports(_ -> name + " has " + count(request.getPartitions(), "partition") + ".");
    }
}
