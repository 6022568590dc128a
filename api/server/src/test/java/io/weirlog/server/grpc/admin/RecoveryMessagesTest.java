package io.weirlog.server.grpc.admin;

import static io.weirlog.server.SomeBrokers.registration;
import static io.weirlog.server.Uuids.newRequestId;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.controller.RecoveryStatus;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.v1.DescribeRecoveryResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecoveryMessagesTest {
    private static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 1)), 0);

    private MetadataImage image = MetadataImage.of(MetadataState.EMPTY);
    private BrokerId follower = new BrokerId(2);

    /// The follower returns with a log of the lost lineage, and is still fenced.
    @BeforeEach
    void openRecovery() {
        apply(new MetadataCommand.FinalizeFeatureLevel(newRequestId(), 4));
        apply(registration(new BrokerId(1), false, OptionalLong.empty()));
        apply(registration(new BrokerId(2), false, OptionalLong.empty()));
        apply(new MetadataCommand.CreateTopic(newRequestId(), "t", ID.topicId(), 1, 2, Map.of()));
        var replicas = image.partition(ID).orElseThrow().replicas();
        follower = replicas.getLast();
        apply(new MetadataCommand.FenceBroker(
                newRequestId(), follower, image.broker(follower).orElseThrow().epoch()));
        apply(step(new HistoryRequest.Open(Optional.of(new HistoryPosition(1, 2, 99)), 1_800_000_000_000L)));
        for (var broker : replicas) {
            var epoch = image.broker(broker).orElseThrow().epoch();
            var logs = List.of(new HistoryRequest.FoundLog(ID, "t", 7, 0, Map.of()));
            apply(step(new HistoryRequest.Report(broker, epoch, broker.equals(follower), logs, true)));
        }
    }

    @Test
    void theStatusNamesTheRefusalForAPartitionThatHasALeader() {
        assertEquals("", status().getEndRefusal());

        apply(new MetadataCommand.UnfenceBroker(
                newRequestId(), follower, image.broker(follower).orElseThrow().epoch()));

        var status = status();
        assertEquals(0, status.getStoppedPartitionCount() + status.getAwaitedBrokerIdsCount());
        var refusal = assertInstanceOf(MetadataReply.Rejected.class, apply(step(new HistoryRequest.End())));
        assertTrue(refusal.message().contains("not compared yet"), refusal::message);
        assertEquals(refusal.message(), status.getEndRefusal());
    }

    @Test
    void aSilentBrokerHoldsUpOnlyTheEndOfAClusterWithAnArchive() {
        assertEquals("", status(follower).getEndRefusal());

        apply(new MetadataCommand.AlterArchive(newRequestId(), new ArchiveRequest.Claim("folder")));

        assertEquals("", status().getEndRefusal());
        assertEquals(
                "the brokers [" + follower + "] have not reported on their archive: try again,"
                        + " or see weirlog explain cluster if that lasts",
                status(follower).getEndRefusal());
    }

    private DescribeRecoveryResponse status(BrokerId... silent) {
        var answers = new BrokerReports.Answers(List.of(), List.of(silent));
        return new RecoveryMessages(image, RecoveryStatus.of(image), answers).description();
    }

    private static MetadataCommand step(HistoryRequest request) {
        return new MetadataCommand.AlterHistory(newRequestId(), request);
    }

    private MetadataReply apply(MetadataCommand command) {
        var applied = MetadataMachine.apply(image.state(), image.index() + 1, command);
        image = MetadataImage.of(applied.state());
        return applied.reply();
    }
}
