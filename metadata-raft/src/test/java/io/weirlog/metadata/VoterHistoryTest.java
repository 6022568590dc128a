package io.weirlog.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.VoterHistory.HistoryVerdict;
import io.weirlog.metadata.image.MetadataLineage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VoterHistoryTest {
    private static final long NOW_MILLIS = 1_800_000_000_000L;
    private static final long LEAPT = VoterHistory.termAfterLeap(5, NOW_MILLIS);
    private static final MetadataLineage FIRST = MetadataLineage.NONE.with(new MetadataLineage.Era(1, 5), 0);
    private static final MetadataLineage SECOND = FIRST.with(new MetadataLineage.Era(2, 50), 0);

    @Test
    void laggingAndJoiningVotersRaiseNoAlarm() {
        var active = alone(3, 900, SECOND, 80);
        for (var behind : List.of(ofThree(1, FIRST, 50, false), ofThree(1, MetadataLineage.NONE, 3, false))) {
            assertVerdicts(behind, HistoryVerdict.SAME, active, HistoryVerdict.SAME);
        }
        var joining = new VoterHistory(new BrokerId(1), 0, List.of(), MetadataLineage.NONE, 0, false);
        assertVerdicts(joining, HistoryVerdict.SAME, alone(3, LEAPT, SECOND, 80), HistoryVerdict.SAME);
    }

    @Test
    void theLaterHistoryYieldsOnlyToAnActiveControllerThatCountsItsVote() {
        var later = ofThree(1, FIRST, 51, false);
        assertVerdicts(later, HistoryVerdict.APART, ofThree(2, SECOND, 80, false), HistoryVerdict.APART);
        assertVerdicts(later, HistoryVerdict.SUPERSEDED, ofThree(2, SECOND, 80, true), HistoryVerdict.APART);
        assertVerdicts(
                ofThree(1, FIRST, 51, true), HistoryVerdict.APART, alone(2, 9, SECOND, 80), HistoryVerdict.SUPERSEDED);
    }

    @Test
    void theLastForceSingleWinsAtEveryFeatureLevel() {
        var survivor = alone(3, LEAPT, MetadataLineage.NONE, 3);
        assertVerdicts(ofThree(1, SECOND, 80, true), HistoryVerdict.SUPERSEDED, survivor, HistoryVerdict.APART);
        for (long term :
                List.of(VoterHistory.termAfterLeap(5, NOW_MILLIS + 1_000), VoterHistory.termAfterLeap(LEAPT, 0))) {
            assertVerdicts(
                    survivor, HistoryVerdict.SUPERSEDED, alone(2, term, MetadataLineage.NONE, 3), HistoryVerdict.APART);
        }
        assertVerdicts(
                alone(1, LEAPT, FIRST.with(new MetadataLineage.Era(3, 50), 1_000), 1_060),
                HistoryVerdict.SUPERSEDED,
                alone(2, LEAPT, FIRST.with(new MetadataLineage.Era(4, 50), 2_000), 2_060),
                HistoryVerdict.APART);
    }

    private static void assertVerdicts(
            VoterHistory one, HistoryVerdict ofOne, VoterHistory other, HistoryVerdict ofOther) {
        assertEquals(List.of(ofOne, ofOther), List.of(one.against(other), other.against(one)));
    }

    private static VoterHistory ofThree(int id, MetadataLineage history, long index, boolean confirmed) {
        var voters = Stream.of(1, 2, 3).map(BrokerId::new).toList();
        return new VoterHistory(new BrokerId(id), 5, voters, history, index, confirmed);
    }

    private static VoterHistory alone(int id, long term, MetadataLineage history, long index) {
        return new VoterHistory(new BrokerId(id), term, List.of(new BrokerId(id)), history, index, true);
    }
}
