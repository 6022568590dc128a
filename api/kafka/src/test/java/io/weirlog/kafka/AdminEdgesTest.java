package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.grpc.Status;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Administrative requests that Kafka's own client does not send.
class AdminEdgesTest {
    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        node = KafkaSetup.in(folder).start();
        node.create(Samples.TOPIC, 3);
    }

    private static Map<Errors, Integer> errors(ApiKeys key, ApiMessage request) throws IOException {
        try (var client = Wire.to(node)) {
            return client.ask(key, key.latestVersion(), request).errorCounts();
        }
    }

    @Test
    void refusesAnUnknownElection() throws IOException {
        var request = new ElectLeadersRequestData().setElectionType((byte) 7).setTopicPartitions(null);
        assertEquals(Map.of(Errors.INVALID_REQUEST, 1), errors(ApiKeys.ELECT_LEADERS, request));
    }

    @Test
    void refusesAnUnknownOperationOnAConfig() throws IOException {
        var resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(Samples.TOPIC);
        resource.configs()
                .add(new AlterableConfig()
                        .setName("retention.ms")
                        .setConfigOperation((byte) 9)
                        .setValue("5"));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        assertEquals(Map.of(Errors.INVALID_REQUEST, 1), errors(ApiKeys.INCREMENTAL_ALTER_CONFIGS, request));
    }

    @Test
    void refusesConfigsOfWhatHasNone() throws IOException {
        var request = new DescribeConfigsRequestData()
                .setResources(List.of(
                        new DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.CLIENT_METRICS.id())
                                .setResourceName("metrics"),
                        new DescribeConfigsResource().setResourceType((byte) 99).setResourceName("other"),
                        new DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.BROKER.id())
                                .setResourceName("2")));
        assertEquals(Map.of(Errors.INVALID_REQUEST, 3), errors(ApiKeys.DESCRIBE_CONFIGS, request));
    }

    @Test
    void refusesMoreThanItAnswersAtOnce() throws IOException {
        var request = new CreateTopicsRequestData().setValidateOnly(true).setTimeoutMs(10_000);
        for (var i = 0; i <= 10_000; i++) {
            request.topics()
                    .add(new CreatableTopic()
                            .setName("t" + i)
                            .setNumPartitions(1)
                            .setReplicationFactor((short) 1));
        }
        assertEquals(Map.of(Errors.POLICY_VIOLATION, 10_001), errors(ApiKeys.CREATE_TOPICS, request));
    }

    @ParameterizedTest
    @CsvSource({"-5, 3", "0, 3", "2, 1", "3, 0", "2147483647, 0"})
    void describesFromAnyPlaceOn(int partition, int expected) throws IOException {
        var request = new DescribeTopicPartitionsRequestData()
                .setCursor(new Cursor().setTopicName(Samples.TOPIC).setPartitionIndex(partition));
        try (var client = Wire.to(node)) {
            var answer = (DescribeTopicPartitionsResponse) client.ask(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, request);
            var topic = answer.data().topics().find(Samples.TOPIC);
            assertEquals(expected, topic.partitions().size());
            assertEquals(null, answer.data().nextCursor());
        }
    }

    @Test
    void aCallThatTakesTooLongIsATimeout() {
        var failure = Status.DEADLINE_EXCEEDED.withDescription("too late").asRuntimeException();
        assertInstanceOf(TimeoutException.class, KafkaErrors.of(failure));
    }
}
