package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.internal.v1.FollowCredit;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.replication.link.ToLeader;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowRequestsTest {
    private final FollowRequests requests = new FollowRequests(new Aliases());

    @Test
    void creditCarriesTheLimitOfTheWindow() throws Exception {
        var credit = List.<ToLeader>of(new ToLeader.Credit(100, 8 << 20));
        assertEquals(credit, requests.decode(requests.encode(credit).getFirst()));
    }

    @Test
    void anOlderFollowerAllowsNoGrowth() throws Exception {
        var older = FollowRequest.newBuilder()
                .setCredit(FollowCredit.newBuilder().setBytes(100))
                .build();
        assertEquals(List.of(new ToLeader.Credit(100, 0)), requests.decode(older));
    }
}
