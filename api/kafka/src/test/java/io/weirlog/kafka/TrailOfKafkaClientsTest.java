package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Timeout(60)
class TrailOfKafkaClientsTest {
    private final Logger trail = (Logger) LoggerFactory.getLogger("io.weirlog.trail");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
            lines.add(line.getFormattedMessage());
        }
    };

    @BeforeEach
    void listen() {
        appender.start();
        trail.setLevel(Level.INFO);
        trail.setAdditive(false);
        trail.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        trail.detachAppender(appender);
        trail.setAdditive(true);
        trail.setLevel(null);
    }

    private void assertOneLineWith(String... parts) {
        var matching = lines.stream().filter(line -> Stream.of(parts).allMatch(line::contains));
        assertEquals(1, matching.count(), lines::toString);
    }

    @Test
    void changesOfGroupsAreRecorded(@TempDir Path folder) throws Exception {
        try (var node = KafkaNode.enforcing(folder)) {
            node.create("orders", 2);
            var access = node.client.admin().access();
            access.createUser("ann", "secret".toCharArray());
            access.alterRules(List.of(), EnforcedRightsTest.everything(), true);
            var configs = new HashMap<>(Logged.scram("SCRAM-SHA-256", "ann", "secret"));
            configs.put("bootstrap.servers", node.address());
            var first = new TopicPartition("orders", 0);
            try (var admin = Admin.create(configs)) {
                for (var partition : List.of(first, new TopicPartition("orders", 1))) {
                    admin.alterConsumerGroupOffsets("shop", Map.of(partition, new OffsetAndMetadata(0)))
                            .all()
                            .get();
                }
                admin.deleteConsumerGroupOffsets("shop", Set.of(first)).all().get();
                admin.deleteConsumerGroups(List.of("shop")).all().get();
            }
            assertOneLineWith("GroupsService.CommitOffsets", "\"ann\"", "\"shop\"", "\"orders\"", "\"OK\"");
            assertOneLineWith("GroupsService.DeleteOffsets", "\"ann\"", "\"shop\"", "\"orders\"", "\"OK\"");
            assertOneLineWith("GroupsService.DeleteGroup", "\"ann\"", "\"shop\"", "\"OK\"");
        }
    }

    @Test
    void aRequestWithoutALoginIsCountedAndRecorded(@TempDir Path folder) throws Exception {
        try (var node = KafkaNode.enforcing(folder);
                var nobody = node.connect()) {
            var request = Samples.request(ApiKeys.METADATA, 12);
            assertThrows(IOException.class, () -> nobody.ask(ApiKeys.METADATA, 12, request));
            assertOneLineWith("\"log in\"", "\"refused\"");
            var refusals = node.meters().get("weirlog.access.refusals").tags("kind", "identity", "outcome", "refused");
            assertEquals(1, refusals.counter().count());
        }
    }
}
