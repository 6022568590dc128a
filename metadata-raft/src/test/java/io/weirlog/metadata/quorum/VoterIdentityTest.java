package io.weirlog.metadata.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class VoterIdentityTest {
    @Test
    void theLargestNodeIdIsReadBack() {
        var identity = new VoterIdentity(
                new UUID(1, 2), new BrokerId(Integer.MAX_VALUE), true, VoterIdentity.Membership.FORMED);
        assertEquals(Optional.of(identity), VoterIdentity.decode(identity.encode()));
    }
}
