package io.weirlog.server.settings;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.command.MetadataCommand.AlterSettings;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.ConfigLayers;
import io.weirlog.server.config.ConfigOrigin;
import io.weirlog.server.config.KeyRules;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.DescribeSettingsResponse;
import io.weirlog.v1.Setting;
import io.weirlog.v1.SettingScope;
import io.weirlog.v1.SettingSource;
import io.weirlog.v1.StoredSetting;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Translates the messages of `settings.proto`.
public final class SettingMessages {
    private static final long TTL_MILLIS_MIN = 1_000;
    private static final long TTL_MILLIS_MAX = TimeUnit.DAYS.toMillis(30);

    private SettingMessages() {}

    /// Returns the request as nodes of every version read it: with bare numbers for times, and without `revert`.
    public static AlterSettingsRequest resolved(
            AlterSettingsRequest request, List<SettingImage> stored, long nowMillis) {
        if (request.hasTtl() && request.getRevertCount() > 0) {
            throw ProblemException.invalid("`revert` cannot be combined with `ttl`");
        }
        var resolved = request.toBuilder().clearRevert();
        request.getSetMap().forEach((key, value) -> resolved.putSet(key, KeyRules.storable(key, value)));
        var scope = request.hasNodeId() ? Optional.of(node(request.getNodeId())) : Optional.empty();
        var values = stored.stream()
                .filter(one -> one.node().equals(scope) && !one.isExpired(nowMillis))
                .collect(Collectors.groupingBy(SettingImage::key));
        for (var key : request.getRevertList()) {
            var own = values.getOrDefault(key, List.of());
            if (own.size() > 1 && !request.containsSet(key)) {
                // The permanent value comes first, and setting it again ends the temporary one.
                resolved.putSet(key, own.getFirst().value());
            } else {
                resolved.addUnset(key);
            }
        }
        return resolved.build();
    }

    /// @throws ProblemException if the node's id or the time is out of range
    public static AlterSettings command(RequestId id, AlterSettingsRequest request, long nowMillis) {
        long ttlMillis = ProtoTimes.millis(request.getTtl());
        if (request.hasTtl() && (ttlMillis < TTL_MILLIS_MIN || ttlMillis > TTL_MILLIS_MAX)) {
            throw ProblemException.invalid(
                    "a temporary value lasts from 1 second to 30 days, not " + ttlMillis + " ms");
        }
        var set = new TreeMap<>(request.getSetMap());
        set.replaceAll((_, value) -> value.strip());
        return new AlterSettings(
                id,
                request.hasNodeId() ? Optional.of(node(request.getNodeId())) : Optional.empty(),
                set,
                Set.copyOf(request.getUnsetList()),
                request.hasTtl() ? OptionalLong.of(nowMillis + ttlMillis) : OptionalLong.empty(),
                nowMillis);
    }

    public static BrokerId node(int id) {
        if (id < 0) {
            throw new ProblemException(ServerProblems.unknownBroker(id));
        }
        return new BrokerId(id);
    }

    static DescribeSettingsResponse ofNode(ConfigLayers layers) {
        var response = DescribeSettingsResponse.newBuilder();
        layers.keys().forEach(key -> response.addSettings(setting(layers, key)));
        layers.stored().forEach(one -> response.addStored(stored(one)));
        return response.build();
    }

    public static DescribeSettingsResponse ofCluster(MetadataState state, long nowMillis) {
        var layers = ConfigLayers.ofCluster(state.settings(), nowMillis);
        var response = DescribeSettingsResponse.newBuilder();
        layers.keys().stream()
                .filter(KeyRules::changesAtRunTime)
                .forEach(key -> response.addSettings(setting(layers, key)));
        state.settings().stream()
                .filter(one -> !one.isExpired(nowMillis))
                .forEach(one -> response.addStored(stored(one)));
        Stream.concat(state.brokers().keySet().stream(), state.controllers().keySet().stream())
                .map(BrokerId::value)
                .distinct()
                .sorted()
                .forEach(response::addNodeIds);
        return response.build();
    }

    private static Setting setting(ConfigLayers layers, String name) {
        var key = KeyRules.find(name).orElseThrow();
        var setting = Setting.newBuilder()
                .setKey(name)
                .setHidden(KeyRules.isHidden(name))
                .setDescription(key.doc())
                .setAllowedValues(key.type().range())
                .setScope(
                        switch (key.scope()) {
                            case RESTART -> SettingScope.SETTING_SCOPE_RESTART;
                            case CLUSTER -> SettingScope.SETTING_SCOPE_CLUSTER;
                            case NODE -> SettingScope.SETTING_SCOPE_NODE;
                        });
        for (var layer : layers.values(name)) {
            var value = setting.addValuesBuilder()
                    .setValue(shown(name, layer.value()))
                    .setSource(source(layer.origin()));
            if (layer.origin() instanceof ConfigOrigin.Stored(var stored)) {
                stored.expiryMillis().ifPresent(millis -> value.setExpireTime(ProtoTimes.timestamp(millis)));
            }
        }
        return setting.build();
    }

    private static SettingSource source(ConfigOrigin origin) {
        return switch (origin) {
            case ConfigOrigin.Default _ -> SettingSource.SETTING_SOURCE_DEFAULT;
            case ConfigOrigin.File _ -> SettingSource.SETTING_SOURCE_FILE;
            case ConfigOrigin.Environment _ -> SettingSource.SETTING_SOURCE_ENVIRONMENT;
            case ConfigOrigin.Flag _ -> SettingSource.SETTING_SOURCE_FLAG;
            case ConfigOrigin.Stored(var stored) ->
                stored.node().isPresent() ? SettingSource.SETTING_SOURCE_NODE : SettingSource.SETTING_SOURCE_CLUSTER;
        };
    }

    private static StoredSetting stored(SettingImage setting) {
        var stored = StoredSetting.newBuilder().setKey(setting.key()).setValue(shown(setting.key(), setting.value()));
        setting.node().ifPresent(node -> stored.setNodeId(node.value()));
        setting.expiryMillis().ifPresent(millis -> stored.setExpireTime(ProtoTimes.timestamp(millis)));
        KeyRules.runTimeProblem(setting).ifPresent(stored::setIgnoredReason);
        return stored.build();
    }

    private static String shown(String key, String value) {
        return KeyRules.isHidden(key) ? "" : value;
    }
}
