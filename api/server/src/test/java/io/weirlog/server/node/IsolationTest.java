package io.weirlog.server.node;

import static io.weirlog.server.node.Isolation.Standing.FENCED;
import static io.weirlog.server.node.Isolation.Standing.TRUSTED;
import static io.weirlog.server.node.Isolation.State.CONNECTED;
import static io.weirlog.server.node.Isolation.State.CUT_OFF;
import static io.weirlog.server.node.Isolation.State.STRANDED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.server.node.Isolation.Finding;
import io.weirlog.server.node.Isolation.Peer;
import io.weirlog.server.node.Isolation.Sight;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class IsolationTest {
    private static final long LONG_MILLIS = 60_000;
    private static final Peer HEARD = silent(400);
    private static final Peer SILENT = silent(LONG_MILLIS);

    private final Isolation isolation = new Isolation(3_000);

    private static Peer silent(long millis) {
        return new Peer(millis, Math.max(0, millis - 500), false);
    }

    private static Map<BrokerId, Peer> peers(Peer... each) {
        var peers = new TreeMap<BrokerId, Peer>();
        for (var peer : each) {
            peers.put(new BrokerId(peers.size() + 2), peer);
        }
        return peers;
    }

    private Isolation.State state(Sight sight) {
        return isolation.step(sight).state();
    }

    private Isolation.State withoutControllers(Peer... each) {
        return state(new Sight(TRUSTED, peers(each), true, () -> LONG_MILLIS));
    }

    @Test
    void aBrokerIsCutOffFromThreeSecondsOfSilenceUntilItHearsOne() {
        assertEquals(CONNECTED, withoutControllers(silent(2_999), silent(3_400)));
        assertEquals(CUT_OFF, withoutControllers(silent(3_000), silent(3_401)));
        assertEquals(CONNECTED, withoutControllers(HEARD, SILENT));
    }

    @Test
    void aLongerSessionIsWaitedFor() {
        var patient = new Isolation(LONG_MILLIS);
        assertEquals(
                CONNECTED,
                patient.step(new Sight(TRUSTED, peers(silent(LONG_MILLIS - 1)), true, () -> LONG_MILLIS))
                        .state());
        assertEquals(
                CUT_OFF,
                patient.step(new Sight(TRUSTED, peers(SILENT), true, () -> LONG_MILLIS))
                        .state());
    }

    @Test
    void aBrokerThatHearsTheActiveControllerIsNotCutOff() {
        assertEquals(CONNECTED, state(new Sight(TRUSTED, peers(SILENT, SILENT), true, () -> 600)));
    }

    @Test
    void aBrokerThatNobodyCanReplaceIsNotCutOff() {
        assertEquals(CONNECTED, withoutControllers());
        assertEquals(CONNECTED, state(new Sight(TRUSTED, peers(SILENT), false, () -> LONG_MILLIS)));
    }

    @Test
    void theLastSurvivorIsNotCutOffWhenTheAddressesOfTheOthersVanish() {
        assertEquals(CONNECTED, withoutControllers(new Peer(700, 700, true), silent(700)));
        assertEquals(CONNECTED, withoutControllers(SILENT, SILENT));
    }

    @Test
    void aRefusalIsForgottenOnceItsBrokerIsHeard() {
        assertEquals(CONNECTED, withoutControllers(new Peer(5_000, 5_000, true), HEARD));
        assertEquals(CONNECTED, withoutControllers(HEARD, HEARD));
        assertEquals(CUT_OFF, withoutControllers(SILENT, SILENT));
    }

    @Test
    void aFencedBrokerIsStrandedOnlyWhileARunningBrokerIsSilent() {
        assertEquals(CONNECTED, state(new Sight(FENCED, peers(HEARD, HEARD), true, () -> LONG_MILLIS)));
        assertEquals(STRANDED, state(new Sight(FENCED, peers(HEARD, SILENT), true, () -> 0)));
        assertEquals(
                CONNECTED,
                state(new Sight(FENCED, peers(HEARD, new Peer(LONG_MILLIS, LONG_MILLIS, true)), true, () -> 0)));
    }

    @Test
    void onlyTheDemotedEndGivesUpALinkThatIsBrokenInOneDirection() {
        var peers = peers(HEARD, new Peer(100, 2_500, false));
        assertEquals(new Finding(CONNECTED, Set.of()), isolation.step(new Sight(TRUSTED, peers, true, () -> 0)));
        assertEquals(
                new Finding(Isolation.State.DEMOTED, Set.of(new BrokerId(3))),
                isolation.step(new Sight(Isolation.Standing.DEMOTED, peers, true, () -> 0)));
        assertEquals(
                CONNECTED,
                state(new Sight(Isolation.Standing.DEMOTED, peers(new Peer(100, 2_499, false)), true, () -> 0)));
    }
}
