package io.weirlog.cli;

import static io.weirlog.cli.Console.runAgainst;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.grpc.stub.StreamObserver;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.AlterRulesResponse;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.CheckHealthResponse;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.HealthProblem;
import io.weirlog.v1.HealthProblemKind;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Notices change neither the result of a command nor its exit code. The broker's answers are canned, because a
/// real node gives its notice only while it is open to other machines.
@Timeout(60)
class NoticesTest {
    private static final String OPEN = "any client that reaches 0.0.0.0 may read, write and administer everything";

    private static final class OpenBroker extends ClusterServiceGrpc.ClusterServiceImplBase {
        private final List<HealthProblem> problems;

        private OpenBroker(HealthProblem... problems) {
            this.problems = List.of(problems);
        }

        @Override
        public void checkHealth(CheckHealthRequest request, StreamObserver<CheckHealthResponse> answer) {
            var health = CheckHealthResponse.newBuilder().addNotices(OPEN);
            answer.onNext(health.addAllProblems(problems).build());
            answer.onCompleted();
        }
    }

    /// Takes rules, and cannot list topics.
    private static final class RulesOnly extends AccessServiceGrpc.AccessServiceImplBase {
        @Override
        public void alterRules(AlterRulesRequest request, StreamObserver<AlterRulesResponse> answer) {
            answer.onNext(AlterRulesResponse.getDefaultInstance());
            answer.onCompleted();
        }
    }

    @Test
    void anOpenBrokerIsHealthy() throws IOException {
        assertEquals(
                new Console(0, "healthy\n", "notice: " + OPEN + "\n"), runAgainst(new OpenBroker(), "cluster health"));
    }

    @Test
    void aNoticeHidesNoProblem() throws IOException {
        var fenced = HealthProblem.newBuilder()
                .setKind(HealthProblemKind.HEALTH_PROBLEM_KIND_FENCED_BROKERS)
                .setCount(1)
                .setMessage("broker 2 is fenced")
                .build();
        assertEquals(
                new Console(1, "broker 2 is fenced\n", "notice: " + OPEN + "\n"),
                runAgainst(new OpenBroker(fenced), "cluster health"));
    }

    @Test
    void jsonHasTheNoticeInAField() throws IOException {
        var said = runAgainst(new OpenBroker(), "cluster health --output json");
        assertEquals(0, said.code());
        assertEquals("", said.err());
        assertEquals(
                JsonParser.parseString("{\"healthy\":true,\"problems\":[],\"notices\":[\"" + OPEN + "\"]}"),
                JsonParser.parseString(said.out()));
    }

    @Test
    void aRuleIsAddedAlthoughTopicsCannotBeListed() throws IOException {
        var said = runAgainst(new RulesOnly(), "acl add ann --read orders").succeeded();
        assertEquals(List.of("ann may read topic orders"), said.lines());
        assertTrue(said.err().startsWith("notice: the rules were added, but not compared"), said.err());
    }
}
