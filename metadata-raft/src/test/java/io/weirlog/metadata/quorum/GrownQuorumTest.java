package io.weirlog.metadata.quorum;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.fixture.FreePorts;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MembershipResult;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumConfig.Voter;
import io.weirlog.metadata.QuorumStartException;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A quorum begins with one voter that calls itself `localhost`. Each member listens on a loopback address of its own,
/// so that this name leads nowhere, as between machines.
@Tag("slow")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class GrownQuorumTest {
    private static final BrokerId FIRST = new BrokerId(1);

    private final int port = FreePorts.next();
    private final Endpoint localhost = new Endpoint("localhost", port);

    @AutoClose
    private final QuorumCluster cluster;

    GrownQuorumTest(@TempDir Path directory) throws Exception {
        cluster = new QuorumCluster(directory, 0, QuorumConfig.Tuning.DEFAULT);
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.place(id, new Endpoint("127.0.0." + (id + 1), port)));
        cluster.start(1, List.of(new Voter(FIRST, localhost)));
        cluster.propose(Commands.register(1));
    }

    @Test
    void aSoleVoterTakesItsAddressFromTheList() throws Exception {
        cluster.stop(1);
        start(1, 1, 2, 3);

        awaitCorrection(1);
        // The address shows before its entry is on disk. The commit of a later entry proves that it is there.
        cluster.propose(Commands.create("before", 1, 1));
        cluster.stop(1);
        start(1, 1, 2, 3);
        assertEquals(cluster.endpoint(1), stored(1));
        assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(Commands.create("after", 1, 1)));
    }

    /// The second voter has the longer log, so it must call the first before any address can be stored.
    @Test
    void aMajorityThatNeedsTheFirstVoterFindsItAndStoresItsName() throws Exception {
        start(2, 1);
        cluster.awaitVote(2);
        start(3, 1, 2);
        cluster.awaitVote(3);
        cluster.stop(1);
        cluster.propose(Commands.create("without-the-first", 1, 1));
        cluster.awaitSameState();
        cluster.stop(3);

        cluster.start(1, List.of(new Voter(FIRST, localhost)));

        awaitCorrection(1);
        start(3, 1, 2, 3);
        awaitCorrection(3);
        assertEquals(List.of(1, 2, 3), cluster.voters());
        cluster.awaitSameState();
    }

    @Test
    void anAdditionWithAWrongAddressCanBeRepeatedWithTheRightOne() throws Exception {
        start(2, 1);
        var wrong = new Endpoint(cluster.endpoint(2).host(), FreePorts.next());
        await(
                "the wrong address is given up",
                () -> cluster.node(1).addVoter(new BrokerId(2), wrong).get() instanceof MembershipResult.Refused refused
                        && refused.reason() == MembershipResult.Reason.JOINER_UNREACHABLE);

        cluster.awaitVote(2);

        assertEquals(List.of(1, 2), cluster.voters());
    }

    private void start(int id, int... listed) throws QuorumStartException {
        cluster.start(
                id,
                IntStream.of(listed)
                        .mapToObj(one -> new Voter(new BrokerId(one), cluster.endpoint(one)))
                        .toList());
    }

    private void awaitCorrection(int id) {
        await("member " + id + " has the first voter's name", () -> stored(id).equals(cluster.endpoint(1)));
    }

    private Endpoint stored(int id) {
        return cluster.node(id).describe().voter(FIRST).orElseThrow().endpoint();
    }
}
