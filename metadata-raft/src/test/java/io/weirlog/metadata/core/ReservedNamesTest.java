package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.Commands;
import io.weirlog.metadata.RegistrationBuilder;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReservedNamesTest {
    private final Cluster cluster = new Cluster();

    @BeforeEach
    void reachSecondLevel() {
        cluster.register(1);
        cluster.raiseLevel(2);
    }

    @Test
    void onlyTheTopicsOfClientsAreRenamedAndKeepAllElse() throws Exception {
        List.of("__offsets", "__transactions", "__schemas").forEach(name -> cluster.create(name, 1, Map.of()));
        var id = cluster.create("__queues", 1, Map.of("retention.ms", "5"));
        var before = cluster.state().topics().existing(id);

        cluster.accepted(raise());

        assertEquals(6, cluster.state().featureLevel());
        assertEquals(List.of("__offsets", "__queues.renamed", "__schemas.renamed", "__transactions"), names());
        assertEquals(
                new TopicImage("__queues.renamed", id, before.partitions(), before.configs(), before.archive()),
                cluster.state().topics().existing(id));
        var loaded = SnapshotCodec.decode(SnapshotCodec.encode(cluster.state()));
        assertEquals(loaded.topics().heapBytes(), cluster.state().topics().heapBytes());
    }

    @Test
    void aSecondRaiseLeavesTheInternalTopicAlone() {
        cluster.create("__queues", 1, Map.of());
        cluster.accepted(raise());
        cluster.create("__queues", 1, Map.of());
        assertEquals(List.of(), cluster.accepted(raise()).events());
    }

    @Test
    void rulesMoveWithTheTopic() {
        cluster.create("__delayed", 1, Map.of());
        allow(rule("__delayed", false), rule("__d", true));
        cluster.accepted(raise());
        assertEquals(
                Set.of(rule("__delayed.renamed", false), rule("__d", true)),
                cluster.state().access().rules().collect(Collectors.toSet()));
    }

    @Test
    void aNameThatATopicOrARuleClaimsIsSkipped() {
        List.of("__queues", "__queues.renamed").forEach(name -> cluster.create(name, 1, Map.of()));
        allow(rule("__queues.renamed-2", false));
        cluster.accepted(raise());
        assertEquals(List.of("__queues.renamed", "__queues.renamed-3"), names());
    }

    @Test
    void nothingChangesIfEveryNameWouldGiveOthersTheRecords() {
        cluster.create("__queues", 1, Map.of());
        allow(rule("__queues.", true));
        assertRefused("topic __queues needs another name");
    }

    @Test
    void nothingChangesWhileANodeCannotRename() {
        cluster.create("__queues", 1, Map.of());
        cluster.accepted(RegistrationBuilder.registration(2, new UUID(0, 2))
                .features(new FeatureRange(1, 6))
                .build());
        assertRefused("broker 2 is too old to rename topic __queues");
    }

    private void assertRefused(String reason) {
        var message = cluster.rejection(raise()).message();
        assertTrue(message.contains(reason), message);
        assertEquals(2, cluster.state().featureLevel());
        assertEquals(List.of("__queues"), names());
    }

    private static MetadataCommand raise() {
        return new MetadataCommand.FinalizeWithRenames(Commands.request(), 6);
    }

    private List<String> names() {
        return cluster.state().topics().byNames().stream().map(TopicImage::name).toList();
    }

    private void allow(AccessRule... rules) {
        cluster.acceptAccess(new AccessRequest.AlterRules(List.of(), List.of(rules)));
    }

    private static AccessRule rule(String topic, boolean prefix) {
        return new AccessRule(
                new ResourcePattern(ResourceType.TOPIC, topic, prefix), "ann", HostPattern.ANY, Operation.READ, true);
    }
}
