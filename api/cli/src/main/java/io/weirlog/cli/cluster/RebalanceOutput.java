package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.PartitionRef;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.Units;
import io.weirlog.v1.BalanceSpread;
import io.weirlog.v1.BrokerBalance;
import io.weirlog.v1.BrokerShare;
import io.weirlog.v1.PlanRebalanceResponse;
import io.weirlog.v1.Rebalance;
import io.weirlog.v1.RebalanceMove;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/// Plans and states of rebalances, as text and as JSON.
final class RebalanceOutput {
    private static final int MOVES_SHOWN_MAX = 10;
    private static final String ARROW = " -> ";

    private static final Columns<RebalanceMove> MOVES = new Columns<RebalanceMove>()
            .partition(move -> new PartitionRef(move.getTopic(), move.getPartition()))
            .column("FROM", "from", RebalanceMove::getCurrentBrokerIdsList, RebalanceOutput::ids)
            .column("TO", "to", RebalanceMove::getTargetBrokerIdsList, RebalanceOutput::ids);

    private RebalanceOutput() {}

    static boolean isEmpty(PlanRebalanceResponse plan) {
        return plan.getMoveCount() == 0 && plan.getDiskMoveCount() == 0;
    }

    static String text(PlanRebalanceResponse plan) {
        var table = new TextTable("BROKER", "REPLICAS", "LEADERS", "SIZE", "TRAFFIC");
        for (var broker : plan.getBrokersList()) {
            table.row(
                    broker.getBrokerId() + (broker.getRole().equals("open") ? "" : " (" + broker.getRole() + ")"),
                    change(broker, share -> Quantities.number(share.getReplicas())),
                    change(broker, share -> Quantities.number(share.getLeaders())),
                    change(broker, share -> Units.showSize(share.getSizeBytes())),
                    change(broker, share -> Units.showSize(share.getTrafficBytesPerSecond()) + "/s"));
        }
        table.row(
                "spread",
                spreads(plan, BalanceSpread::getReplicas),
                spreads(plan, BalanceSpread::getLeaders),
                spreads(plan, BalanceSpread::getSize),
                spreads(plan, BalanceSpread::getTraffic));
        var lines = new ArrayList<>(List.of(table.toString(), ""));
        addMoves(lines, plan.getMovesList(), plan.getMoveCount());
        if (plan.getSkippedPartitions() > 0) {
            lines.add(Quantities.count(plan.getSkippedPartitions(), "partition")
                    + " left out: moving already, or without an in-sync replica");
        }
        lines.add(isEmpty(plan) ? "nothing to move" : summary(plan));
        return String.join(System.lineSeparator(), lines);
    }

    private static String summary(PlanRebalanceResponse plan) {
        var text = Quantities.count(plan.getMoveCount(), "move");
        if (plan.getDiskMoveCount() > 0) {
            text += " between brokers and " + Quantities.number(plan.getDiskMoveCount()) + " between disks";
        }
        text += ", " + Units.showSize(plan.getCopiedBytes() + plan.getDiskCopiedBytes()) + " to copy";
        var time = Duration.ofMillis(ProtoTimes.millis(plan.getMinDuration()));
        return time.isZero()
                ? text
                : text + ", at least "
                        + (time.toMinutes() < 2
                                ? Quantities.seconds(time)
                                : Quantities.number(time.toMinutes()) + " min")
                        + " as throttled";
    }

    private static String change(BrokerBalance broker, Function<BrokerShare, String> value) {
        return value.apply(broker.getBefore()) + ARROW + value.apply(broker.getAfter());
    }

    private static String spreads(PlanRebalanceResponse plan, ToDoubleFunction<BalanceSpread> value) {
        return Math.round(100 * value.applyAsDouble(plan.getSpreadBefore())) + "%" + ARROW
                + Math.round(100 * value.applyAsDouble(plan.getSpreadAfter())) + "%";
    }

    private static void addMoves(List<String> lines, List<RebalanceMove> moves, long count) {
        if (!moves.isEmpty()) {
            lines.add(MOVES.table(moves.stream().limit(MOVES_SHOWN_MAX).toList()));
        }
        if (count > MOVES_SHOWN_MAX) {
            lines.add("and " + Quantities.number(count - MOVES_SHOWN_MAX) + " more");
        }
    }

    static String line(Rebalance status) {
        var line = state(status) + ": " + Quantities.number(status.getMovesDone()) + " of "
                + Quantities.count(status.getMovesDone() + status.getMovesLeft(), "move") + ", "
                + Units.showSize(status.getBytesDone())
                + " of " + Units.showSize(status.getBytesDone() + status.getBytesLeft()) + " copied";
        if (status.hasSlowedBytesPerSecond()) {
            line += ", slowed to " + Units.showSize(status.getSlowedBytesPerSecond()) + "/s";
        }
        return status.getNote().isEmpty() ? line : line + "; " + status.getNote();
    }

    static String text(Rebalance status) {
        var lines = new ArrayList<>(List.of(line(status)));
        lines.add("started at " + ProtoTimes.instant(status.getStartTime()).truncatedTo(ChronoUnit.SECONDS)
                + (status.getTrigger().isEmpty() ? "" : " by balance.auto: " + status.getTrigger()));
        if (!status.getRemovedBrokerIdsList().isEmpty()) {
            lines.add("brokers to empty: " + ids(status.getRemovedBrokerIdsList()));
        }
        addMoves(
                lines,
                status.getMovesInFlightList(),
                status.getMovesInFlightList().size());
        return String.join(System.lineSeparator(), lines);
    }

    private static String state(Rebalance status) {
        return status.getState().name().replace("REBALANCE_STATE_", "").toLowerCase(Locale.ROOT);
    }

    private static String ids(List<Integer> brokers) {
        return brokers.stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    static JsonObject json(PlanRebalanceResponse plan) {
        var json = Json.object("brokers", Json.array(plan.getBrokersList(), broker -> {
            var one = new JsonObject();
            one.addProperty("broker_id", broker.getBrokerId());
            one.addProperty("role", broker.getRole());
            one.add("before", json(broker.getBefore()));
            one.add("after", json(broker.getAfter()));
            return one;
        }));
        json.add("spread_before", json(plan.getSpreadBefore()));
        json.add("spread_after", json(plan.getSpreadAfter()));
        json.add("between_brokers", work(plan.getMoveCount(), plan.getCopiedBytes()));
        json.add("between_disks", work(plan.getDiskMoveCount(), plan.getDiskCopiedBytes()));
        json.addProperty("seconds_min", ProtoTimes.millis(plan.getMinDuration()) / 1_000.0);
        json.addProperty("skipped_partitions", plan.getSkippedPartitions());
        json.add("moves", MOVES.array(plan.getMovesList()));
        return json;
    }

    static JsonObject json(Rebalance status) {
        var json = Json.object("state", state(status));
        json.addProperty("id", status.getId());
        json.addProperty("start_time", ProtoTimes.instant(status.getStartTime()).toString());
        json.addProperty("trigger", status.getTrigger());
        json.add("removed", Json.array(status.getRemovedBrokerIdsList(), JsonPrimitive::new));
        json.add("done", work(status.getMovesDone(), status.getBytesDone()));
        json.add("left", work(status.getMovesLeft(), status.getBytesLeft()));
        json.add(
                "slowed_bytes_per_second",
                Json.numberOrNull(
                        status.hasSlowedBytesPerSecond()
                                ? OptionalLong.of(status.getSlowedBytesPerSecond())
                                : OptionalLong.empty()));
        json.addProperty("note", status.getNote());
        json.add("in_flight", MOVES.array(status.getMovesInFlightList()));
        return json;
    }

    private static JsonObject json(BrokerShare share) {
        var json = new JsonObject();
        json.addProperty("replicas", share.getReplicas());
        json.addProperty("leaders", share.getLeaders());
        json.addProperty("size_bytes", share.getSizeBytes());
        json.addProperty("traffic_bytes_per_second", share.getTrafficBytesPerSecond());
        return json;
    }

    private static JsonObject json(BalanceSpread spread) {
        var json = new JsonObject();
        json.addProperty("replicas", spread.getReplicas());
        json.addProperty("leaders", spread.getLeaders());
        json.addProperty("size", spread.getSize());
        json.addProperty("traffic", spread.getTraffic());
        return json;
    }

    private static JsonObject work(long moves, long bytes) {
        var json = new JsonObject();
        json.addProperty("moves", moves);
        json.addProperty("bytes", bytes);
        return json;
    }
}
