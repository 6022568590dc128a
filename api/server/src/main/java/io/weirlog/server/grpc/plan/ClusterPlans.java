package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.Words.count;

import io.weirlog.metadata.controller.LeadershipsToMove;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.server.grpc.admin.BalanceApi;
import io.weirlog.server.grpc.admin.Brokers;
import io.weirlog.server.health.ReplicaCounts;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterRebalanceRequest;
import io.weirlog.v1.AlterRebalanceResponse;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DrainBrokerRequest;
import io.weirlog.v1.DrainBrokerResponse;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SettingsServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import java.util.List;
import java.util.Locale;

/// Plans the changes of settings, brokers, leaders, schemas and transactions.
final class ClusterPlans {
    static final List<Planner<?, ?>> ALL = List.of(
            new Planner<>(SettingsServiceGrpc.getAlterSettingsMethod(), SettingPlans::alter),
            new Planner<>(ClusterServiceGrpc.getDrainBrokerMethod(), ClusterPlans::drain),
            new Planner<>(BalanceServiceGrpc.getAlterRebalanceMethod(), ClusterPlans::alterRebalance),
            new Planner<>(AdminServiceGrpc.getElectLeadersMethod(), MovePlans::elect),
            new Planner<>(AdminServiceGrpc.getAlterReassignmentsMethod(), MovePlans::reassign),
            new Planner<>(SchemaServiceGrpc.getRegisterSchemaMethod(), SchemaPlans::register),
            new Planner<>(TransactionServiceGrpc.getAbortTransactionMethod(), TransactionPlans::abort));

    private ClusterPlans() {}

    private static void drain(DrainBrokerRequest request, Draft<DrainBrokerResponse> plan) {
        var image = plan.image();
        var broker = Brokers.require(image, request.getBrokerId());
        var name = "Broker " + broker.id();
        plan.restsOn(broker.epoch());
        if (broker.fenced()) {
            plan.nothingToDo(name + " is down. It can lead partitions once it runs and has caught up.");
        } else if (request.getCancel() != broker.draining()) {
            plan.nothingToDo(name + (broker.draining() ? " is draining already." : " is not draining."));
        } else if (request.getCancel()) {
            plan.say(name + " may lead partitions again, unless it is shutting down.");
            plan.reports(_ -> name + " can lead partitions again.");
        } else {
            int moving = LeadershipsToMove.of(image, broker.id());
            int staying = ReplicaCounts.of(image).led(broker.id()) - moving;
            plan.say("Partitions that get another leader: " + Words.number(moving) + ". " + name
                    + " remains a follower until you stop draining it.");
            plan.say(MovePlans.NO_LOSS);
            if (staying > 0) {
                plan.warn("It keeps leading " + count(staying, "partition") + " that no other broker can take over.");
            }
            if (!image.canStop(broker.id()).isSafe()) {
                plan.warn("Do not stop the broker now: some partitions would take no writes without it.");
            }
            plan.reports(_ -> "The leaders are moving away from broker " + broker.id() + ".");
        }
    }

    private static void alterRebalance(AlterRebalanceRequest request, Draft<AlterRebalanceResponse> plan) {
        var image = plan.image();
        var state = BalanceApi.stateAfter(request);
        var word = state.name().toLowerCase(Locale.ROOT);
        var active = image.state().rebalance().filter(RebalanceImage::isActive);
        if (active.isEmpty()) {
            plan.nothingToDo("No rebalance is running.");
            return;
        }
        if (active.get().state() == state) {
            plan.nothingToDo("The rebalance is " + word + " already.");
            return;
        }
        plan.restsOn(active.get().id());
        if (state == RebalanceImage.State.CANCELLED) {
            BalanceApi.checkCancel(image, plan.broker().reports()).join();
            plan.say("Moves in flight are cancelled. Finished moves stay, and so do cordons.");
        } else {
            plan.say(
                    state == RebalanceImage.State.PAUSED
                            ? "No further move starts. Moves in flight finish."
                            : "The remaining moves start.");
        }
        plan.say("No record is deleted, and clients keep working.");
        var progress = active.get().progress();
        plan.aside(count(progress.done().moves(), "move") + " done, "
                + Words.number(progress.left().moves()) + " left.");
        plan.reports(_ -> "The rebalance is " + word + ".");
    }
}
