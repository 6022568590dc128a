package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.v1.BrokerStanding;
import io.weirlog.v1.WatchBrokersResponse;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StandingsTest {
    private static final Address BALANCER = Address.parse("balancer");

    /// @param states one letter for each broker from 1 on: `f` is fenced, `d` is demoted
    private static WatchBrokersResponse.Builder from(int sender, long index, String states) {
        var message = WatchBrokersResponse.newBuilder().setBrokerId(sender).setMetadataIndex(index);
        for (var id = 1; id <= states.length(); id++) {
            message.addBrokers(BrokerStanding.newBuilder()
                    .setBrokerId(id)
                    .setAddress("broker-" + id)
                    .setFenced(states.charAt(id - 1) == 'f')
                    .setDemoted(states.charAt(id - 1) == 'd'));
        }
        return message;
    }

    private static Standings of(WatchBrokersResponse.Builder... messages) {
        return Standings.of(
                Arrays.stream(messages).map(WatchBrokersResponse.Builder::build).toList());
    }

    @Test
    void theNewerMetadataDecide() {
        assertEquals(Set.of(3), of(from(1, 7, "..."), from(2, 8, "..f")).fenced());
        assertEquals(Set.of(), of(from(1, 9, "..."), from(2, 8, "..f")).fenced());
        assertEquals(Set.of(1), of(from(1, 7, ".f."), from(2, 8, "f..")).fenced());
    }

    @Test
    void aBrokersWordAboutItselfNeedsASecondOne() {
        assertEquals(Set.of(), of(from(1, 8, "f..")).fenced());
        assertEquals(Set.of(), of(from(1, 8, "f.."), from(2, 7, "...")).fenced());
        assertEquals(Set.of(1), of(from(1, 9, "f.."), from(2, 8, "f..")).fenced());
    }

    @Test
    void aBrokerThatIsCutOffIsShunnedAndNotBelieved() {
        var standings = of(from(1, 9, ".fd").setCutOff(true), from(2, 8, "..."));
        assertEquals(Set.of(), standings.fenced());
        assertEquals(Set.of(1), standings.shunned());
    }

    @Test
    void nobodyIsShunnedUnlessABetterBrokerAnswers() {
        assertEquals(Standings.NONE, of(from(1, 9, "...").setCutOff(true)));
        assertEquals(Set.of(), of(from(1, 9, "d..")).shunned());
        assertEquals(Set.of(1), of(from(1, 9, "d.."), from(2, 9, "...")).shunned());
    }

    @Test
    void theAnswersOnAConnectionCountMoreThanItsAddress() {
        var standings = of(from(1, 9, "..f"));
        var third = Address.parse("broker-3");
        assertTrue(standings.mayLeadTo(3, BALANCER, Set.of(1, 3)));
        assertFalse(standings.mayLeadTo(3, third, Set.of(1)));
        assertTrue(standings.mayLeadTo(3, BALANCER, Set.of()));
        assertFalse(standings.mayLeadTo(3, Address.parse("broker-2"), Set.of()));
    }

    @Test
    void anAddressBelongsToTheBrokerThatHasTakenItOver() {
        var message = from(1, 9, "..f");
        message.getBrokersBuilder(1).setAddress("broker-3");
        var standings = of(message);
        assertEquals(Optional.empty(), standings.address(3));
        assertEquals(Optional.of(Address.parse("broker-3")), standings.address(2));
    }
}
