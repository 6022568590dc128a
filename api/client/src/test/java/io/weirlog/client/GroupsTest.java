package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.DeleteGroupResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupSummary;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.ListGroupsResponse;
import io.weirlog.v1.OffsetReset;
import io.weirlog.v1.SetOffsetsRequest;
import io.weirlog.v1.SetOffsetsResponse;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupsTest {
    private final Pages broker = new Pages();

    @AutoClose("shutdownNow")
    private Server server;

    @AutoClose
    private WeirlogClient client;

    @BeforeEach
    void start() throws Exception {
        server = Loopback.serve(broker);
        client = WeirlogClient.connect("127.0.0.1:" + server.getPort());
    }

    /// Two pages of groups; one coordinator cannot be asked for the first of them, and can for the second.
    private static final class Pages extends GroupsServiceGrpc.GroupsServiceImplBase {
        private final List<OffsetReset> resets = new ArrayList<>();
        private final List<ByteString> requestIds = new ArrayList<>();
        private int deletions;
        private int answersToLose;

        /// As if the connection had broken after the request was done.
        private synchronized boolean losesAnswer(StreamObserver<?> answer) {
            var loses = answersToLose > 0;
            if (loses) {
                answersToLose--;
                answer.onError(Status.UNAVAILABLE.withDescription("cut").asRuntimeException());
            }
            return loses;
        }

        synchronized void loseAnswers(int answers) {
            answersToLose = answers;
        }

        @Override
        public void deleteGroup(DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> answer) {
            if (losesAnswer(answer)) {
                deletions++;
            } else {
                answer.onError(Problems.toStatus(
                        Problems.problem(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_GROUP, "no group")));
            }
        }

        @Override
        public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> answer) {
            var page = ListGroupsResponse.newBuilder();
            if (request.getPageToken().isEmpty()) {
                page.addGroups(GroupSummary.newBuilder().setGroupId("a"))
                        .setNextPageToken("a")
                        .addProblems(Problems.problem(
                                Status.Code.UNAVAILABLE,
                                ErrorReason.ERROR_REASON_NOT_COORDINATOR,
                                "broker 2 does not answer"));
            } else {
                page.addGroups(GroupSummary.newBuilder().setGroupId("z"));
            }
            answer.onNext(page.build());
            answer.onCompleted();
        }

        @Override
        public void setOffsets(SetOffsetsRequest request, StreamObserver<SetOffsetsResponse> answer) {
            synchronized (resets) {
                resets.addAll(request.getOffsetsList());
                requestIds.add(request.getRequestId());
            }
            if (losesAnswer(answer)) {
                return;
            }
            answer.onNext(SetOffsetsResponse.getDefaultInstance());
            answer.onCompleted();
        }
    }

    @Test
    void whatIsMissingOnOnePageIsMissing() {
        var list = client.groups().list();
        assertEquals(
                List.of("a", "z"),
                list.groups().stream().map(GroupListing::group).toList());
        assertEquals(
                List.of("broker 2 does not answer"),
                list.missing().stream().map(WeirlogException::getMessage).toList());
    }

    private WeirlogClient withTwoAddresses() {
        return WeirlogClient.connect("127.0.0.1:" + server.getPort(), "localhost:" + server.getPort());
    }

    @Test
    void aShiftThatIsRepeatedCanBeToldFromAnother() {
        try (var patient = withTwoAddresses()) {
            broker.loseAnswers(1);
            var shift = List.of(GroupSeek.topic("t", SeekTo.shift(-100)));
            patient.groups().seek("g", shift);
            patient.groups().seek("g", shift);
        }
        synchronized (broker.resets) {
            assertEquals(3, broker.requestIds.size());
            assertEquals(16, broker.requestIds.get(0).size());
            assertEquals(broker.requestIds.get(0), broker.requestIds.get(1));
            assertNotEquals(broker.requestIds.get(0), broker.requestIds.get(2));
        }
    }

    @Test
    void aDeletionWhoseAnswerWasLostIsDone() {
        try (var patient = withTwoAddresses()) {
            assertThrows(WeirlogException.class, () -> patient.groups().delete("g"));
            broker.loseAnswers(1);
            patient.groups().delete("g");
        }
        assertEquals(1, broker.deletions);
    }

    @Test
    void anAgeMayBeOfAnyLengthButNotNegative() {
        client.groups().seek("g", List.of(GroupSeek.topic("t", SeekTo.age(Duration.ofDays(300_000)))));
        synchronized (broker.resets) {
            assertEquals(
                    Duration.ofDays(300_000).toSeconds(),
                    broker.resets.get(0).getAge().getSeconds());
        }
        assertThrows(IllegalArgumentException.class, () -> new SeekTo.Age(Duration.ofSeconds(-1)));
    }
}
