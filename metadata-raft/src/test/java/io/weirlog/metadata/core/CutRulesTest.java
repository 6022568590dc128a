package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Fork;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.SiteImage.Role;
import io.weirlog.metadata.image.TopicImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CutRulesTest extends RecoveryScenario {
    private static final TopicRef TOPIC = new TopicRef.ByName("t");

    @BeforeEach
    void becomeStandby() {
        cluster.raiseLevel(7);
        cluster.accepted(alter(Map.of("importing", "true", "mirror", "demoted/0")));
        cluster.accepted(become(Role.STANDBY));
    }

    private static MetadataCommand alter(Map<String, String> configs) {
        return new MetadataCommand.AlterTopicConfigs(Commands.request(), TOPIC, configs, Set.of());
    }

    private MetadataCommand become(Role role) {
        var site = new SiteImage(role, 1, "pair", "", cluster.state().site().version());
        return new MetadataCommand.AlterSite(Commands.request(), site, false);
    }

    private MetadataCommand save(Map<TopicId, List<Long>> ends) {
        return command(new HistoryRequest.Save(cluster.state().site().version(), ends));
    }

    private void rehearse(long end) {
        cluster.accepted(become(Role.REHEARSING));
        cluster.accepted(save(Map.of(cluster.topic().id(), List.of(end))));
    }

    private List<Long> cuts(TopicImage topic) {
        return topic.partitions().getFirst().lineage().cuts().stream()
                .map(Fork::offset)
                .toList();
    }

    @Test
    void theEndReturnsEachTopicToItsFirstSavepoint() {
        var configs = cluster.topic().configs();
        rehearse(7);
        cluster.accepted(save(Map.of(cluster.topic().id(), List.of(99L))));
        cluster.accepted(alter(Map.of("importing", "false", "retention.ms", "1")));
        var own = cluster.create("own", 1, Map.of());
        var internal = cluster.create("__queues", 1, Map.of());

        cluster.accepted(become(Role.STANDBY));

        var topic = image().topic("t").orElseThrow();
        assertEquals(configs, topic.configs());
        assertEquals(List.of(7L), cuts(topic));
        assertEquals(List.of(0L), cuts(image().topic(internal).orElseThrow()));
        assertEquals(
                Optional.empty(), image().topic(own).or(() -> image().trash().deletedTopic(own)));
    }

    @Test
    void aRehearsalRefusesWhatItsEndCannotTakeBack() {
        cluster.accepted(become(Role.REHEARSING));
        assertEquals(
                RejectReason.INVALID_PARTITIONS,
                cluster.rejection(save(Map.of())).reason());
        var late = save(Map.of(cluster.topic().id(), List.of(1L)));
        cluster.accepted(become(Role.STANDBY));
        assertEquals(List.of(), cuts(cluster.topic()));
        rehearse(7);

        assertEquals(RejectReason.MIRROR_MISMATCH, cluster.rejection(late).reason());
        assertEquals(
                RejectReason.MIRROR_MISMATCH,
                cluster.rejection(become(Role.PRIMARY)).reason());
        assertEquals(
                RejectReason.MIRROR_MISMATCH,
                cluster.rejection(become(Role.DEMOTED)).reason());
        for (var lasting : List.of(
                new MetadataCommand.DeleteTopic(Commands.request(), TOPIC),
                new MetadataCommand.CreatePartitions(Commands.request(), TOPIC, 2, List.of()),
                command(new HistoryRequest.Cut("t", "demoted/0", List.of(0L))))) {
            assertTrue(cluster.rejection(lasting).message().contains("weirlog mirror demote"));
        }
        cluster.rejection(alter(Map.of("savepoint", "0")));
    }

    @Test
    void aRehearsalFromBeforeARecoveryCanEndWithoutACut() {
        var configs = cluster.topic().configs();
        rehearse(7);
        cluster.accepted(alter(Map.of("retention.ms", "1")));
        var younger = cluster.create("younger", 1, Map.of());
        cluster.accepted(command(HistoryRequest.Open.forNewerHeads(99, NOW)));
        List.of(1, 2, 3).forEach(broker -> report(broker, false));
        cluster.accepted(command(new HistoryRequest.End()));

        assertEquals(
                RejectReason.INVALID_RECOVERY, cluster.rejection(save(Map.of())).reason());
        cluster.accepted(become(Role.DEMOTED));

        var topic = image().topic("t").orElseThrow();
        assertEquals(configs, topic.configs());
        assertEquals(List.of(), cuts(topic));
        assertTrue(image().topic(younger).isPresent());
    }

    @Test
    void aReplicaThatHasMissedAForgottenCutMayTruncate() {
        rehearse(1);
        cluster.accepted(become(Role.STANDBY));
        var first = cluster.partition().leaderEpoch();
        for (long end = 2; end <= 5; end++) {
            rehearse(end);
            cluster.accepted(become(Role.STANDBY));
        }

        assertEquals(List.of(3L, 4L, 5L), cuts(cluster.topic()));
        assertTrue(cluster.partition().cleanSince().orElseThrow().isAfter(first));
    }

    @Test
    void theCommandsSurviveTheirCodec() throws Exception {
        for (var command : List.of(
                save(Map.of(cluster.topic().id(), List.of(3L, 0L))),
                command(new HistoryRequest.Cut("t", "demoted/0", List.of(1L << 40))))) {
            assertEquals(command, CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));
        }
    }
}
