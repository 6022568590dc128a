package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.RebalancePlan;
import io.weirlog.client.RebalancePlan.Share;
import io.weirlog.client.RebalancePlan.Spread;
import io.weirlog.client.RebalanceStatus;
import io.weirlog.client.ReplicaMove;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.Units;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/// Plans and states of rebalances, as text and as JSON.
final class RebalanceOutput {
    private static final int MOVES_SHOWN_MAX = 10;
    private static final String ARROW = " -> ";

    private static final Columns<ReplicaMove> MOVES = new Columns<ReplicaMove>()
            .partition(ReplicaMove::partition)
            .column("FROM", "from", ReplicaMove::current, RebalanceOutput::ids)
            .column("TO", "to", ReplicaMove::target, RebalanceOutput::ids);

    private RebalanceOutput() {}

    static String text(RebalancePlan plan) {
        var table = new TextTable("BROKER", "REPLICAS", "LEADERS", "SIZE", "TRAFFIC");
        for (var broker : plan.brokers()) {
            table.row(
                    broker.id() + (broker.role().equals("open") ? "" : " (" + broker.role() + ")"),
                    change(broker, share -> Quantities.number(share.replicas())),
                    change(broker, share -> Quantities.number(share.leaders())),
                    change(broker, share -> Units.showSize(share.sizeBytes())),
                    change(broker, share -> Units.showSize(share.trafficBytesPerSecond()) + "/s"));
        }
        table.row(
                "spread",
                spreads(plan, Spread::replicas),
                spreads(plan, Spread::leaders),
                spreads(plan, Spread::size),
                spreads(plan, Spread::traffic));
        var lines = new ArrayList<>(List.of(table.toString(), ""));
        addMoves(lines, plan.moves(), plan.betweenBrokers().moves());
        if (plan.skippedPartitions() > 0) {
            lines.add(Quantities.count(plan.skippedPartitions(), "partition")
                    + " left out: moving already, or without an in-sync replica");
        }
        lines.add(plan.isEmpty() ? "nothing to move" : summary(plan));
        return String.join(System.lineSeparator(), lines);
    }

    private static String summary(RebalancePlan plan) {
        var text = Quantities.count(plan.betweenBrokers().moves(), "move");
        if (plan.betweenDisks().moves() > 0) {
            text += " between brokers and "
                    + Quantities.number(plan.betweenDisks().moves()) + " between disks";
        }
        text += ", "
                + Units.showSize(
                        plan.betweenBrokers().bytes() + plan.betweenDisks().bytes()) + " to copy";
        var time = plan.minDuration();
        return time.isZero()
                ? text
                : text + ", at least "
                        + (time.toMinutes() < 2
                                ? Quantities.seconds(time)
                                : Quantities.number(time.toMinutes()) + " min")
                        + " as throttled";
    }

    private static String change(RebalancePlan.Broker broker, Function<Share, String> value) {
        return value.apply(broker.before()) + ARROW + value.apply(broker.after());
    }

    private static String spreads(RebalancePlan plan, ToDoubleFunction<Spread> value) {
        return Math.round(100 * value.applyAsDouble(plan.before())) + "%" + ARROW
                + Math.round(100 * value.applyAsDouble(plan.after())) + "%";
    }

    private static void addMoves(List<String> lines, List<ReplicaMove> moves, long count) {
        if (!moves.isEmpty()) {
            lines.add(MOVES.table(moves.stream().limit(MOVES_SHOWN_MAX).toList()));
        }
        if (count > MOVES_SHOWN_MAX) {
            lines.add("and " + Quantities.number(count - MOVES_SHOWN_MAX) + " more");
        }
    }

    static String line(RebalanceStatus status) {
        var done = status.done();
        var line = state(status) + ": " + Quantities.number(done.moves()) + " of "
                + Quantities.count(done.moves() + status.left().moves(), "move") + ", " + Units.showSize(done.bytes())
                + " of " + Units.showSize(done.bytes() + status.left().bytes()) + " copied";
        if (status.slowedBytesPerSecond().isPresent()) {
            line += ", slowed to "
                    + Units.showSize(status.slowedBytesPerSecond().getAsLong()) + "/s";
        }
        return status.note().isEmpty() ? line : line + "; " + status.note();
    }

    static String text(RebalanceStatus status) {
        var lines = new ArrayList<>(List.of(line(status)));
        lines.add("started at " + status.startTime().truncatedTo(ChronoUnit.SECONDS)
                + (status.trigger().isEmpty() ? "" : " by balance.auto: " + status.trigger()));
        if (!status.removed().isEmpty()) {
            lines.add("brokers to empty: " + ids(status.removed()));
        }
        addMoves(lines, status.inFlight(), status.inFlight().size());
        return String.join(System.lineSeparator(), lines);
    }

    private static String state(RebalanceStatus status) {
        return status.state().name().replace("REBALANCE_STATE_", "").toLowerCase(Locale.ROOT);
    }

    private static String ids(List<BrokerId> brokers) {
        return brokers.stream().map(BrokerId::toString).collect(Collectors.joining(", "));
    }

    static JsonObject json(RebalancePlan plan) {
        var json = Json.object("brokers", Json.array(plan.brokers(), broker -> {
            var one = new JsonObject();
            one.addProperty("broker_id", broker.id().value());
            one.addProperty("role", broker.role());
            one.add("before", json(broker.before()));
            one.add("after", json(broker.after()));
            return one;
        }));
        json.add("spread_before", json(plan.before()));
        json.add("spread_after", json(plan.after()));
        json.add("between_brokers", json(plan.betweenBrokers()));
        json.add("between_disks", json(plan.betweenDisks()));
        json.addProperty("seconds_min", plan.minDuration().toMillis() / 1_000.0);
        json.addProperty("skipped_partitions", plan.skippedPartitions());
        json.add("moves", MOVES.array(plan.moves()));
        return json;
    }

    static JsonObject json(RebalanceStatus status) {
        var json = Json.object("state", state(status));
        json.addProperty("id", status.id());
        json.addProperty("start_time", status.startTime().toString());
        json.addProperty("trigger", status.trigger());
        json.add("removed", Json.ids(status.removed()));
        json.add("done", json(status.done()));
        json.add("left", json(status.left()));
        json.add("slowed_bytes_per_second", Json.numberOrNull(status.slowedBytesPerSecond()));
        json.addProperty("note", status.note());
        json.add("in_flight", MOVES.array(status.inFlight()));
        return json;
    }

    private static JsonObject json(Share share) {
        var json = new JsonObject();
        json.addProperty("replicas", share.replicas());
        json.addProperty("leaders", share.leaders());
        json.addProperty("size_bytes", share.sizeBytes());
        json.addProperty("traffic_bytes_per_second", share.trafficBytesPerSecond());
        return json;
    }

    private static JsonObject json(Spread spread) {
        var json = new JsonObject();
        json.addProperty("replicas", spread.replicas());
        json.addProperty("leaders", spread.leaders());
        json.addProperty("size", spread.size());
        json.addProperty("traffic", spread.traffic());
        return json;
    }

    private static JsonObject json(RebalancePlan.Work work) {
        var json = new JsonObject();
        json.addProperty("moves", work.moves());
        json.addProperty("bytes", work.bytes());
        return json;
    }
}
