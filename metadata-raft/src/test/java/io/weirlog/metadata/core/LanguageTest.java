package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Refusals are kept as a part of the state (M2), so voters must word them alike in whatever language their machines
/// are set up.
@Isolated("changes the default locale")
class LanguageTest {
    private static final int SEEDS = 300;
    private static final int COMMANDS = 100;

    /// Java writes numbers with other digits there.
    private static final Locale OTHER_DIGITS = Locale.forLanguageTag("ar-EG");

    @Test
    void votersDecideAlikeInAllLanguages() {
        for (long seed = 0; seed < SEEDS; seed++) {
            var commands = new RandomCommands(seed);
            var log = new ArrayList<MetadataCommand>();
            var state = MetadataState.EMPTY;
            for (int index = 1; index <= COMMANDS; index++) {
                log.add(commands.next(state));
                state = MetadataMachine.apply(state, index, log.getLast()).state();
            }
            assertEquals(SnapshotCodec.hash(state), hashIn(OTHER_DIGITS, log), "seed " + seed);
        }
    }

    private static String hashIn(Locale language, List<MetadataCommand> log) {
        var own = Locale.getDefault();
        Locale.setDefault(language);
        try {
            var state = MetadataState.EMPTY;
            for (int i = 0; i < log.size(); i++) {
                state = MetadataMachine.apply(state, i + 1, log.get(i)).state();
            }
            return SnapshotCodec.hash(state);
        } finally {
            Locale.setDefault(own);
        }
    }
}
