package io.weirlog.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumConfig.Voter;
import io.weirlog.metadata.QuorumDescription.Member;
import io.weirlog.metadata.QuorumDescription.Progress;
import io.weirlog.metadata.image.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterAddressesTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # founder, stored, listed, called
            false | localhost:7173 | n1:7173 | n1:7173
            false | localhost:9000 | n1:7173 | localhost:9000
            false | successor:7173 | n1:7173 | successor:7173
            false | proxy:9000     | n1:7173 | proxy:9000
            true  | proxy:9000     | n1:7173 | n1:7173
            true  | n1:7173        | ''      | n1:7173
            """)
    void theListSaysWhereAVoterIsCalled(boolean isFounder, String stored, String listed, String called) {
        assertEquals(endpoint(called), addresses(listed, isFounder).route(ONE, endpoint(stored)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # voters, it answers, stored, listed, corrected, at once
            1 | true  | localhost:7173 | n1:7173        | n1:7173        | true
            1 | true  | old:7000       | n1:7173        | n1:7173        | true
            1 | true  | localhost:0    | 127.0.0.1:7173 | 127.0.0.1:7173 | false
            1 | true  | n1:7173        | localhost:0    | n1:7173        | false
            1 | true  | localhost:7173 | ''             | localhost:7173 | false
            2 | true  | localhost:7173 | n1:7173        | n1:7173        | true
            2 | true  | 127.0.0.1:7173 | n1:7173        | n1:7173        | true
            2 | false | localhost:7173 | n1:7173        | localhost:7173 | false
            2 | true  | localhost:7173 | n1:7000        | localhost:7173 | false
            2 | true  | localhost:7173 | 127.0.0.1:7173 | localhost:7173 | false
            2 | true  | n1:7173        | route:7173     | n1:7173        | false
            """)
    void onlyASoleVoterOrALocalAddressIsCorrected(
            int count, boolean answers, String stored, String listed, String corrected, boolean isDue) {
        var progress = Optional.of(new Progress(9, 9, 0, Duration.ofMinutes(answers ? 0 : 1)));
        var voters =
                List.of(new Member(ONE, endpoint(stored), progress), new Member(TWO, endpoint("n2:7173"), progress));
        var quorum = new QuorumDescription(ONE, Optional.of(ONE), 1, 9, 9, voters.subList(0, count), List.of());
        var addresses = addresses(listed, true);

        var expected = List.of(new Voter(ONE, endpoint(corrected)), new Voter(TWO, endpoint("n2:7173")));
        assertEquals(expected.subList(0, count), addresses.corrected(quorum));
        assertEquals(expected.subList(0, isDue ? 1 : 0), addresses.due(quorum));
    }

    private static VoterAddresses addresses(String listed, boolean isFounder) {
        return new VoterAddresses(listed.isEmpty() ? List.of() : List.of(new Voter(ONE, endpoint(listed))), isFounder);
    }

    private static Endpoint endpoint(String address) {
        int colon = address.indexOf(':');
        return new Endpoint(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }
}
