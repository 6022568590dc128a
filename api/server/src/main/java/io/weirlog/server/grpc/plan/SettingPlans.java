package io.weirlog.server.grpc.plan;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.SettingRules;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.KeyRules;
import io.weirlog.server.config.Units;
import io.weirlog.server.settings.SettingMessages;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.AlterSettingsResponse;
import io.weirlog.v1.DescribeSettingsRequest;
import io.weirlog.v1.DescribeSettingsResponse;
import io.weirlog.v1.SettingSource;
import io.weirlog.v1.SettingsServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Plans a change of settings. It names the value that will apply on each node, whichever source that value has.
final class SettingPlans {
    private SettingPlans() {}

    /// @param described empty if the node does not answer
    private record Node(BrokerId id, Optional<DescribeSettingsResponse> described) {
        String value(String key, List<SettingImage> stored, long atMillis) {
            return stored.stream()
                    .filter(one -> one.key().equals(key) && one.appliesTo(id) && !one.isExpired(atMillis))
                    .reduce((_, overriding) -> overriding)
                    .map(one -> Words.value(key, one.value()))
                    .orElseGet(() -> described.map(known -> own(key, known)).orElse("the node's own value"));
        }

        private static String own(String key, DescribeSettingsResponse described) {
            return described.getSettingsList().stream()
                    .filter(setting -> setting.getKey().equals(key))
                    .flatMap(setting -> setting.getValuesList().stream())
                    .filter(value -> value.getSourceValue() < SettingSource.SETTING_SOURCE_CLUSTER_VALUE)
                    .findFirst()
                    .map(value -> Words.value(key, value.getValue()))
                    .orElse("no value");
        }
    }

    static void alter(AlterSettingsRequest request, Draft<AlterSettingsResponse> plan) {
        var checked = plan.call(
                SettingsServiceGrpc.getAlterSettingsMethod(),
                request.toBuilder().setValidateOnly(true).setWithWarnings(true).build());
        long now = plan.broker().config().clock().millis();
        var before = plan.image().state().settings();
        var resolved = SettingMessages.resolved(request, before, now);
        var change = SettingMessages.command(Uuids.newRequestId(), resolved, now);
        var nodes = nodes(request, plan);
        var keys = new TreeSet<>(change.unset());
        keys.addAll(change.set().keySet());
        keys.removeIf(key -> !KeyRules.changesAtRunTime(key) || KeyRules.isHidden(key));
        for (var key : keys) {
            var effects = new LinkedHashMap<String, List<String>>();
            for (var node : nodes) {
                effects.computeIfAbsent(effect(key, node, before, change), _ -> new ArrayList<>())
                        .add(node.id.toString());
            }
            effects.forEach((effect, ids) -> plan.say(key
                    + (effects.size() == 1 && !request.hasNodeId()
                            ? ""
                            : (ids.size() == 1 ? " of node " : " of nodes ") + String.join(", ", ids))
                    + effect + "."));
        }
        change.set().forEach((key, value) -> {
            if (key.matches(".*(retention|archive\\.keep)\\.ms") && value.matches("[1-9]\\d{0,2}")) {
                plan.warn(key + " takes " + value + " as milliseconds. For longer, give a unit, such as 12h or 7d.");
            }
        });
        checked.getNoticesList().forEach(notice -> plan.say(Words.sentence(notice)));
        checked.getWarningsList().forEach(warning -> plan.loses(Words.sentence(warning)));
        // A repeated `revert` would mean the next value.
        plan.pin(resolved.toBuilder()
                .setAcceptLoss(checked.getWarningsCount() > 0)
                .build());
        plan.reports(_ -> keys.size() == 1 ? keys.getFirst() + " is changed." : "The settings are changed.");
    }

    private static String effect(
            String key, Node node, List<SettingImage> before, MetadataCommand.AlterSettings change) {
        var after = SettingRules.altered(
                before.stream().filter(one -> one.key().equals(key)).toList(), change);
        var was = node.value(key, before, change.nowMillis());
        var is = node.value(key, after, change.nowMillis());
        var later = node.value(key, after, Long.MAX_VALUE);
        var effect = was.equals(is) ? " stays " + is : " changes from " + was + " to " + is;
        if (later.equals(is)) {
            return was.equals(is) && !node.value(key, before, Long.MAX_VALUE).equals(is)
                    ? effect + ", now without an end"
                    : effect;
        }
        var time = change.expiryMillis().isEmpty() || was.equals(is)
                ? "now"
                : Units.showDuration(Duration.ofMillis(change.expiryMillis().getAsLong() - change.nowMillis()));
        return effect + " for " + time + ". Then " + later + " applies";
    }

    /// Returns the nodes that the change concerns. Brokers that are down are not asked for their own configuration.
    private static List<Node> nodes(AlterSettingsRequest request, Draft<?> plan) {
        var image = plan.image();
        return Stream.concat(image.state().brokers().keySet().stream(), image.state().controllers().keySet().stream())
                .filter(id -> !request.hasNodeId() || id.value() == request.getNodeId())
                .distinct()
                .sorted()
                .map(id -> new Node(
                        id,
                        image.broker(id).filter(BrokerImage::fenced).isPresent()
                                ? Optional.empty()
                                : plan.tryCall(
                                        SettingsServiceGrpc.getDescribeSettingsMethod(),
                                        DescribeSettingsRequest.newBuilder()
                                                .setNodeId(id.value())
                                                .build())))
                .toList();
    }
}
