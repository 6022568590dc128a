package io.weirlog.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.common.collect.Maps;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.SettingImage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedSettingsTest {
    private static final String OIDC = "auth.oidc.providers.a.audience=log auth.oidc.providers.a.issuer=https://";

    /// @param settings `KEY=VALUE`, separated by spaces
    private static NodeConfig config(String settings) {
        var sources = ConfigSources.NONE.withFlag(NodeKeys.CLIENT_HOST, "127.0.0.1");
        for (var setting : ("kafka.port=9092 " + settings).strip().split(" ", -1)) {
            var parts = setting.split("=", 2);
            sources = sources.withFlag(KeyRules.find(parts[0]).orElseThrow(), parts[1]);
        }
        var result = NodeConfigLoader.load(sources);
        return assertInstanceOf(ConfigResult.Valid.class, result, result::toString)
                .config();
    }

    private static Set<String> differing(NodeConfig one, NodeConfig other) {
        return Maps.difference(SharedSettings.of(one), SharedSettings.of(other))
                .entriesDiffering()
                .keySet();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            max.request.bytes=8388608                      | max.request.bytes=8MiB
            topic.defaults.retention.ms=7d                 | num.partitions=1
            auth.super.users=ann;bob                       | auth.super.users=bob;ann
            balance.dead.broker.timeout=60m                | balance.dead.broker.timeout=1h
            schemas.port=8081 kafka.port=9093              | schemas.port=8082 shards=7
            controller.quorum=1@a,2@b,3@c                  | controller.quorum=3@x,2@y,1@z
            kafka.listeners.default.mechanisms=PLAIN,SCRAM-SHA-512 | kafka.listeners.default.mechanisms=scram-sha-512,plain
            """)
    void spellingsAndLocalKeysMakeNoDifference(String one, String other) {
        assertEquals(Set.of(), differing(config(one), config(other)));
    }

    @ParameterizedTest
    @CsvSource({
        "auth.mode=on, auth.mode",
        "auth.super.users=ann, auth.super.users",
        "schemas.port=8081, schemas.port",
        "topic.defaults.retention.ms=1d, topic.defaults.retention.ms",
        "'controller.quorum=1@a,2@b', controller.quorum",
        "kafka.listeners.default.user=inside, kafka.listeners.default.user",
        OIDC + "issuer.invalid, auth.oidc.*"
    })
    void aKeyThatOnlyOneNodeHasDiffers(String settings, String key) {
        assertEquals(Set.of(key), differing(config(settings), config("")));
    }

    @Test
    void aNodeReportsOnlyTheKeysOfItsRoles() {
        var controller = config("roles=controller kafka.port=off num.partitions=6");
        assertEquals(Set.of(), differing(controller, config("")));
    }

    @Test
    void hiddenValuesDoNotLeaveTheNode() {
        var values = SharedSettings.of(config("auth.super.users=annabel " + OIDC + "issuer.invalid"))
                .toString();
        assertFalse(values.contains("annabel") || values.contains("issuer.invalid"), values);
    }

    @Test
    void storedValuesCountUnlessTheyAreForOneNode() {
        var six = config("num.partitions=6");
        for (var node : List.of(Optional.<BrokerId>empty(), Optional.of(six.nodeId()))) {
            var stored = List.of(new SettingImage(node, "num.partitions", "3", OptionalLong.empty()));
            var values = SharedSettings.of(ConfigLayers.ofNode(six, stored, 0).config());
            assertEquals(node.isEmpty() ? "3" : null, values.get("num.partitions"));
        }
    }
}
