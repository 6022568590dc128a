package io.weirlog.cli.queue;

import com.google.protobuf.Duration;
import io.weirlog.cli.declare.Change.Step;
import io.weirlog.cli.declare.Comparison;
import io.weirlog.cli.declare.Entry;
import io.weirlog.cli.declare.Section;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.OfflineChecks;
import io.weirlog.server.config.Units;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;

/// The queues of a file. Their keys are the options of `queue create`.
public final class DeclaredQueues implements Section {
    private static final String TOPIC = "topic";

    private final CommandSpec options = CommandSpec.forAnnotatedObject(new QueueFlags());

    @Override
    public Declared read(Entry entry) {
        var flags = entry.options(QueueFlags::new, given -> {
            var request = request(entry.name(), given);
            Entry.refuse(SettingsMessages.problem(request));
            SettingsMessages.namedTopics(request).forEach(topic -> Entry.refuse(OfflineChecks.topic(topic)));
            return given;
        });
        return comparison -> compare(entry, flags.orElseThrow(), comparison);
    }

    private static AlterQueueRequest request(String name, QueueFlags flags) {
        var request = AlterQueueRequest.newBuilder()
                .setQueue(name)
                .setSettings(flags.settings().proto());
        flags.topics()
                .forEach((topic, priority) ->
                        request.addSetTopicsBuilder().setTopic(topic).setPriority(priority));
        return request.build();
    }

    private void compare(Entry entry, QueueFlags flags, Comparison comparison) {
        var name = entry.name();
        var queues = comparison.client().queues();
        var request = request(name, flags);
        flags.topics().keySet().stream()
                .filter(topic -> !comparison.target().topics().containsKey(topic)
                        && !comparison.declaration().names("topics").contains(topic))
                .forEach(topic -> entry.at(TOPIC).fault("there is no topic " + topic + ": declare it under topics"));
        var wanted = values(request.getSetTopicsList(), request.getSettings());
        var present = describe(comparison.client(), name);
        boolean hasTopics =
                comparison.target().topics().keySet().containsAll(flags.topics().keySet());
        if (present.isEmpty()) {
            if (flags.topics().isEmpty()) {
                Entry.refuse(OfflineChecks.topic(name));
            }
            if (hasTopics) {
                comparison.plan(CreateQueueRequest.newBuilder()
                        .setQueue(name)
                        .addAllTopics(request.getSetTopicsList())
                        .setSettings(request.getSettings())
                        .build());
            }
            comparison.add(
                    Step.QUEUES,
                    Comparison.creation(wanted),
                    () -> queues.create(name, flags.topics(), flags.settings(), comparison::warn));
            return;
        }
        // A topic that the file does not list stays, because its unfinished jobs would be dropped.
        var listed = present.get().getSummary().getTopicsList().stream()
                .filter(topic -> flags.topics().containsKey(topic.getTopic()))
                .toList();
        var differences = Comparison.differences(values(listed, explicit(present.get())), wanted);
        if (hasTopics && !differences.isEmpty()) {
            comparison.plan(request);
        }
        comparison.add(
                Step.QUEUES,
                differences,
                () -> queues.alter(name, flags.topics(), Set.of(), flags.settings(), comparison::warn));
    }

    private static Optional<DescribeQueueResponse> describe(WeirlogClient client, String name) {
        try {
            var request = DescribeQueueRequest.newBuilder().setQueue(name).build();
            return Optional.of(client.calls().call(QueueServiceGrpc.getDescribeQueueMethod(), request));
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_QUEUE) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static QueueSettings explicit(DescribeQueueResponse queue) {
        return SettingsMessages.explicit(queue.getSettings()).build();
    }

    /// Returns the settings that have an option of their name. `from` has none, because it matters only once.
    private Map<String, Object> values(List<QueueTopic> topics, QueueSettings settings) {
        var values = new LinkedHashMap<String, Object>();
        if (!topics.isEmpty()) {
            values.put(
                    TOPIC,
                    topics.stream()
                            .map(one -> one.getTopic() + (one.getPriority() == 0 ? "" : "=" + one.getPriority()))
                            .sorted()
                            .toList());
        }
        settings.getAllFields().forEach((field, value) -> {
            var key = field.getName().replace('_', '-');
            if (options.optionsMap().containsKey("--" + key)) {
                values.put(
                        key,
                        value instanceof Duration time
                                ? Units.showDuration(java.time.Duration.ofMillis(ProtoTimes.millis(time)))
                                : value);
            }
        });
        return values;
    }

    @Override
    public Map<String, Map<String, Object>> export(WeirlogClient client, Consumer<String> omitted) {
        var list = client.queues().list();
        if (!list.missing().isEmpty()) {
            throw list.missing().getFirst();
        }
        var exported = new TreeMap<String, Map<String, Object>>();
        for (var listed : list.queues()) {
            describe(client, listed.queue()).ifPresent(queue -> {
                if (listed.topics().isEmpty() || queue.getSettings().getShareConfigsCount() > 0) {
                    omitted.accept(
                            "the queue " + listed.queue() + ", which has no topic, or is a share group of Kafka");
                } else {
                    exported.put(listed.queue(), values(queue.getSummary().getTopicsList(), explicit(queue)));
                }
            });
        }
        return exported;
    }
}
