package io.weirlog.metadata.quorum;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.metadata.Commands;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.command.MetadataReply;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The first election of a new quorum may be won twice: the first winner has written the log's first entry and was
/// not heard any more, another one wrote it again in a later term.
@Timeout(90)
@Execution(ExecutionMode.CONCURRENT)
class FirstEntryTest {
    private static final QuorumConfig.Tuning TUNING =
            new QuorumConfig.Tuning(50_000, 1 << 20, Duration.ofSeconds(5), 10_000, QuorumConfig.Timeouts.DEFAULT);

    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void theWinnerOfAForgottenFirstElectionFollowsTheNextOne() throws Exception {
        try (var cluster = new QuorumCluster(directory, 3, TUNING)) {
            for (int id = 1; id <= 3; id++) {
                cluster.start(id);
                cluster.stop(id);
            }
            votedIn(cluster, 1, 5);
            votedIn(cluster, 2, 5);
            votedIn(cluster, 3, 1);
            writeFirstEntry(cluster, 3, 1);

            cluster.startAll(1, 2);
            for (int broker = 1; broker <= 5; broker++) {
                assertInstanceOf(MetadataReply.BrokerRegistered.class, cluster.propose(Commands.register(broker)));
            }
            cluster.start(3);
            cluster.awaitSameState();
        }
    }

    private static void votedIn(QuorumCluster cluster, int id, long term) throws IOException {
        Files.writeString(cluster.raft(id, "current").resolve("raft-meta"), "term=" + term + "\nvotedFor=" + id + "\n");
    }

    private static void writeFirstEntry(QuorumCluster cluster, int id, long term) throws IOException {
        var voters = RaftConfigurationProto.newBuilder();
        for (int voter : List.of(1, 2, 3)) {
            voters.addPeers(RaftPeerProto.newBuilder()
                    .setId(ByteString.copyFromUtf8(Integer.toString(voter)))
                    .setAddress(cluster.endpoint(voter).toString()));
        }
        var entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(0)
                .setConfigurationEntry(voters)
                .build();
        var file = new ByteArrayOutputStream();
        file.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        file.write(framed(entry));
        Files.write(cluster.raft(id, "current").resolve("log_inprogress_0"), file.toByteArray());
    }

    /// The entry as it stands in a file of the log.
    static byte[] framed(LogEntryProto entry) throws IOException {
        var framed = new ByteArrayOutputStream();
        entry.writeDelimitedTo(framed);
        var crc = new CRC32C();
        crc.update(framed.toByteArray());
        new DataOutputStream(framed).writeInt((int) crc.getValue());
        return framed.toByteArray();
    }
}
