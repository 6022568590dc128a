package io.weirlog.kafka.admin;

import static io.weirlog.kafka.Admins.known;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

class KafkaTopicConfigsTest {
    /// Whoever knows Kafka's broker finds its configs here, with the same meaning of silence.
    @Test
    void allOfKafkasAreThereWithTheirTypesAndDefaults() {
        var told = KafkaTopicConfigs.describe(Map.of()).stream()
                .collect(Collectors.toMap(DescribeConfigsResourceResult::name, Function.identity()));
        assertTrue(LogConfig.nonInternalConfigNames().size() > 30);
        for (var name : LogConfig.nonInternalConfigNames()) {
            var key = known(LogConfig.configKeys().get(name));
            var config = known(told.get(name));
            assertEquals(ConfigDef.convertToString(key.defaultValue, key.type), config.value(), name);
            assertEquals(key.type.name(), ConfigType.forId(config.configType()).name(), name);
        }
    }

    @Test
    void takesValuesAsKafkaReadsThem() {
        assertEquals(
                Map.of("preallocate", "true", "retention.ms", "5", "cleanup.policy", "compact, delete"),
                KafkaTopicConfigs.toSet(
                        Map.of("preallocate", "True", "retention.ms", " 5 ", "cleanup.policy", "compact, delete")));
    }

    @Test
    void theMirrorsMarkIsNeitherSetNorDeleted() {
        assertThrows(InvalidConfigurationException.class, () -> KafkaTopicConfigs.toSet(Map.of("mirror", "demoted/0")));
        assertTrue(KafkaTopicConfigs.find("mirror").isEmpty());
    }

    @Test
    void aBrokerHasTheDefaultsOfTopicsUnderKafkasNames() {
        var described = KafkaBrokerConfigs.describe(
                        new LiveConfig(NodeConfig.embedded(Path.of("unused"))).refresh(), MetadataImage.EMPTY)
                .stream()
                .map(DescribeConfigsResourceResult::name)
                .toList();
        for (var name : LogConfig.nonInternalConfigNames()) {
            var ofBroker = ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.get(name);
            assertEquals(ofBroker != null, KafkaTopicConfigs.hasBrokerDefault(name), name);
            if (ofBroker != null) {
                assertEquals(ofBroker, KafkaConfigNames.defaultName(name));
                assertTrue(described.contains(ofBroker), ofBroker);
            }
        }
    }
}
