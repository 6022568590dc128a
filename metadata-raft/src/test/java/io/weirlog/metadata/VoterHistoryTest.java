package io.weirlog.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.VoterHistory.Verdict;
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
            assertVerdicts(behind, Verdict.SAME, active, Verdict.SAME);
        }
        var joining = new VoterHistory(new BrokerId(1), 0, List.of(), MetadataLineage.NONE, 0, false);
        assertVerdicts(joining, Verdict.SAME, alone(3, LEAPT, SECOND, 80), Verdict.SAME);
    }

    @Test
    void theLaterHistoryYieldsOnlyToAnActiveControllerThatCountsItsVote() {
        var later = ofThree(1, FIRST, 51, false);
        assertVerdicts(later, Verdict.APART, ofThree(2, SECOND, 80, false), Verdict.APART);
        assertVerdicts(later, Verdict.SUPERSEDED, ofThree(2, SECOND, 80, true), Verdict.APART);
        assertVerdicts(ofThree(1, FIRST, 51, true), Verdict.APART, alone(2, 9, SECOND, 80), Verdict.SUPERSEDED);
    }

    @Test
    void theLastForceSingleWinsAtEveryFeatureLevel() {
        var survivor = alone(3, LEAPT, MetadataLineage.NONE, 3);
        assertVerdicts(ofThree(1, SECOND, 80, true), Verdict.SUPERSEDED, survivor, Verdict.APART);
        for (long term :
                List.of(VoterHistory.termAfterLeap(5, NOW_MILLIS + 1_000), VoterHistory.termAfterLeap(LEAPT, 0))) {
            assertVerdicts(survivor, Verdict.SUPERSEDED, alone(2, term, MetadataLineage.NONE, 3), Verdict.APART);
        }
        assertVerdicts(
                alone(1, LEAPT, FIRST.with(new MetadataLineage.Era(3, 50), 1_000), 1_060),
                Verdict.SUPERSEDED,
                alone(2, LEAPT, FIRST.with(new MetadataLineage.Era(4, 50), 2_000), 2_060),
                Verdict.APART);
    }

    private static void assertVerdicts(VoterHistory one, Verdict ofOne, VoterHistory other, Verdict ofOther) {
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
