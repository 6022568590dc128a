package io.weirlog.server.grpc.queue;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.ResourceType;
import io.weirlog.client.TopicConfig;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SafeQueuesTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node(
                    "safe", folder -> NodeSetup.secured(folder, "on").start())
            .untilClassEnds();

    private final TestNode node = SHARED.get();

    private List<String> create(CreateQueueRequest.Builder request) {
        return create(request, NodeSetup.ADMIN_TOKEN);
    }

    private List<String> create(CreateQueueRequest.Builder request, String token) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return QueueServiceGrpc.newBlockingStub(node.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .createQueue(request.build())
                .getWarningsList();
    }

    private boolean has(String topic, String key, String value) {
        return node.client().admin().describeTopic(topic).configs().contains(new TopicConfig(key, value, true));
    }

    private boolean exists(String topic) {
        return node.client().admin().listTopics().stream()
                .anyMatch(one -> one.name().equals(topic));
    }

    private Optional<String> deadTopic(String queue) {
        return node.client().queues().status(queue).description().settings().deadTopic();
    }

    @Test
    void theTopicsOfANewQueueKeepJobsAndLetters() {
        node.client().queues().create("mail");
        assertFalse(has("mail", "retention.queue", "mail"));
        assertTrue(has("mail.dead", "retention.ms", "-1"));
        assertTrue(has("mail.dead", "cleanup.policy", "delete"), "a cluster's default must not compact the letters");

        node.client()
                .queues()
                .alter(
                        "mail",
                        Map.of(),
                        Set.of(),
                        QueueSettings.builder().deadTopic("other").build());
        assertTrue(has("other", "retention.ms", "-1"));
    }

    @Test
    void aQueueGetsADeadTopicAndAnExistingTopicKeepsItsConfigs() {
        node.client().admin().createTopic(NewTopic.named("jobs"));
        assertEquals(List.of(), create(CreateQueueRequest.newBuilder().setQueue("jobs")));
        assertEquals(Optional.of("jobs.dead"), deadTopic("jobs"));
        assertFalse(has("jobs", "retention.queue", "jobs"));
    }

    @Test
    void tenJobsThatThePlainCallsQueueBuriesLeaveTenLetters() {
        assertEquals(List.of(), create(CreateQueueRequest.newBuilder().setQueue("ten")));
        var queues = node.client().queues();
        queues.put(Collections.nCopies(10, ProducerRecord.of("ten", "job")));
        try (var _ = node.client().worker("ten", _ -> JobResult.bury("bad"))) {
            await(() -> queues.status("ten").description().summary().figures().deadLetters() == 10);
        }
        assertTrue(has("ten.dead", "retention.ms", "-1"));
    }

    @Test
    void anExistingDeadTopicKeepsItsLettersUnlessItHasItsOwnRetention() {
        node.client().admin().createTopic(NewTopic.named("old.dead"));
        node.client().admin().createTopic(NewTopic.named("brief.dead").withConfig("retention.ms", "3600000"));
        node.client().queues().create("old");
        node.client().queues().create("brief");
        assertTrue(has("old.dead", "retention.ms", "-1"));
        assertTrue(has("brief.dead", "retention.ms", "3600000"));
    }

    @Test
    void aQueueWhoseNameFitsNoTopicMustChoose() {
        node.client().admin().createTopic(NewTopic.named("odd"));
        var request = CreateQueueRequest.newBuilder().setQueue("odd jobs");
        request.addTopicsBuilder().setTopic("odd");
        var refusal = assertThrows(StatusRuntimeException.class, () -> create(request));
        assertTrue(refusal.toString().contains("Name another one"), refusal::toString);
        request.getSettingsBuilder().setDeadTopic("odd.dead");
        assertEquals(List.of(), create(request));
    }

    @Test
    void aQueueCanDeclineItsDeadTopicForGood() {
        var request = CreateQueueRequest.newBuilder().setQueue("plain");
        request.getSettingsBuilder().setDeadTopic("");
        assertEquals(1, create(request).size());
        assertThrows(StatusRuntimeException.class, () -> create(request.clearSettings()));
        assertEquals(Optional.empty(), deadTopic("plain"));
        assertFalse(exists("plain.dead"));
    }

    @Test
    void aRefusedQueueCreatesNoTopic() {
        var request = CreateQueueRequest.newBuilder()
                .setQueue("typo")
                .addTopics(QueueTopic.newBuilder().setTopic("missing"));
        assertThrows(StatusRuntimeException.class, () -> create(request));
        assertFalse(exists("typo.dead") || exists("missing"));
    }

    @Test
    void aRefusedQueueLeavesItsDeadTopicUnchanged() {
        node.client().admin().createTopic(NewTopic.named("kept"));
        node.client().queues().create("twice");
        var request = CreateQueueRequest.newBuilder().setQueue("twice");
        request.getSettingsBuilder().setDeadTopic("kept");
        assertThrows(StatusRuntimeException.class, () -> create(request));
        assertFalse(has("kept", "retention.ms", "-1"));
    }

    @Test
    void aUserWhoMayNotCreateTheDeadTopicIsRefused() {
        node.client().admin().createTopic(NewTopic.named("anns"));
        var access = node.client().admin().access();
        access.createUser("ann", "pencil-and-ink".toCharArray());
        access.alterRules(
                List.of(),
                List.of(
                        AccessRule.allow("ann", AccessOperation.ALTER_CONFIGS, ResourceType.GROUP, "anns"),
                        AccessRule.allow("ann", AccessOperation.READ, ResourceType.TOPIC, "anns"),
                        AccessRule.allow("ann", AccessOperation.ALTER_CONFIGS, ResourceType.TOPIC, "anns"),
                        AccessRule.allow("ann", AccessOperation.WRITE, ResourceType.TOPIC, "anns.dead")),
                false);
        var token = access.createToken("ann", Duration.ofHours(1), "").text();
        var request = CreateQueueRequest.newBuilder().setQueue("anns");
        var refusal = assertThrows(StatusRuntimeException.class, () -> create(request, token));
        assertEquals(Status.Code.PERMISSION_DENIED, refusal.getStatus().getCode());
        assertTrue(refusal.toString().contains("anns.dead"), refusal::toString);
        assertFalse(exists("anns.dead"));

        node.client().admin().createTopic(NewTopic.named("anns.dead"));
        refusal = assertThrows(StatusRuntimeException.class, () -> create(request, token));
        assertEquals(Status.Code.PERMISSION_DENIED, refusal.getStatus().getCode());
        assertTrue(refusal.toString().contains("the letters in topic 'anns.dead' would expire"), refusal::toString);

        var checked = request.clone().setValidateOnly(true);
        assertThrows(StatusRuntimeException.class, () -> create(checked, token));

        node.client().admin().alterTopic("anns.dead", Map.of("retention.ms", "3600000"), Set.of());
        assertEquals(List.of(), create(request, token));
        assertEquals(Optional.of("anns.dead"), deadTopic("anns"));
    }
}
