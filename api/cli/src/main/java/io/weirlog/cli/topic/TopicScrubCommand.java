package io.weirlog.cli.topic;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.SilentBrokers;
import io.weirlog.client.ScrubProgress;
import io.weirlog.client.TopicScrub;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Polling;
import io.weirlog.server.config.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "scrub",
        description = {
            "Make the brokers read and validate all replicas of a topic now.",
            "Exits with 1 if batches are damaged, or a replica could not be read."
        })
final class TopicScrubCommand extends ClientCommand {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Only this partition; may be repeated. Default: all partitions.")
    private TreeSet<Integer> partitions = new TreeSet<>();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var result = awaitEnd(client.admin().scrub(name, partitions));
            print(() -> text(client, result), () -> json(result));
            return isSound(result) ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private ScrubProgress awaitEnd(TopicScrub scrub) {
        var polling = Polling.slowingTo(PAUSE_MAX);
        var progress = scrub.poll();
        while (!progress.done()) {
            if (polling.isSlowest() && !output.json()) {
                var left = progress.brokers().stream()
                        .mapToInt(ScrubProgress.AtBroker::replicasLeft)
                        .sum();
                streams().err().println(read(progress) + "; " + Quantities.count(left, "replica") + " left");
            }
            polling.pause();
            progress = scrub.poll();
        }
        return progress;
    }

    /// Only damage to indexes is harmless. Unlisted damage may affect batches, so it counts as unsound.
    private static boolean isSound(ScrubProgress result) {
        return result.silentBrokers().isEmpty()
                && result.brokers().stream()
                        .allMatch(one -> one.unread().isEmpty()
                                && one.damageTotal()
                                        == one.damage().stream()
                                                .filter(ScrubProgress.Damage::indexOnly)
                                                .count());
    }

    private static String read(ScrubProgress progress) {
        return "read "
                + Units.showSize(progress.brokers().stream()
                        .mapToLong(ScrubProgress.AtBroker::readBytes)
                        .sum()) + " on " + Quantities.count(progress.brokers().size(), "broker");
    }

    private static String text(WeirlogClient client, ScrubProgress result) {
        var lines = new ArrayList<String>();
        result.brokers().forEach(one -> lines.addAll(problems(one)));
        result.silentBrokers()
                .forEach(broker -> lines.add("broker " + broker + ": no answer, so its replicas were not read"));
        SilentBrokers.of(
                        client,
                        result.silentBrokers().stream().map(BrokerId::value).toList())
                .forEach(contact -> lines.add("  " + contact));
        lines.add(read(result) + (lines.isEmpty() ? ": no damage" : ""));
        return String.join("\n", lines);
    }

    private static List<String> problems(ScrubProgress.AtBroker one) {
        var lines = new ArrayList<String>();
        var broker = "broker " + one.broker() + ": ";
        for (var damage : one.damage()) {
            lines.add(broker + damage.partition() + ", offsets " + damage.baseOffset() + " to "
                    + (damage.nextOffset() - 1) + ": " + damage.message()
                    + (damage.indexOnly() ? "; the index is rebuilt" : ""));
        }
        if (one.damageTotal() > one.damage().size()) {
            lines.add(broker + "its log lists "
                    + (one.damageTotal() - one.damage().size()) + " more");
        }
        one.unread().forEach(partition -> lines.add(broker + partition + " is offline, and was not read"));
        return lines;
    }

    private static JsonObject json(ScrubProgress result) {
        var json = new JsonObject();
        json.add("brokers", Json.array(result.brokers(), TopicScrubCommand::json));
        json.add("silent_brokers", Json.ids(result.silentBrokers()));
        return json;
    }

    private static JsonObject json(ScrubProgress.AtBroker one) {
        var damaged = Json.array(one.damage(), damage -> {
            var segment = new JsonObject();
            segment.addProperty("partition", damage.partition().partition());
            segment.addProperty("base_offset", damage.baseOffset());
            segment.addProperty("next_offset", damage.nextOffset());
            segment.addProperty("index_only", damage.indexOnly());
            segment.addProperty("message", damage.message());
            return segment;
        });
        var json = new JsonObject();
        json.addProperty("broker_id", one.broker().value());
        json.addProperty("read_bytes", one.readBytes());
        json.addProperty("damage_total", one.damageTotal());
        json.add("damage", damaged);
        json.add("unread_partitions", Json.array(one.unread(), ref -> new JsonPrimitive(ref.partition())));
        return json;
    }
}
