package io.weirlog.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataCommand.FinalizeFeatureLevel;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.Applied;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.core.RandomOperations;
import io.weirlog.metadata.image.FeatureRange;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Voters of different versions decide the same commands until a new feature level is finalized. So what a release
/// made of recorded commands at its feature level holds for every later version: the same events, the same answers,
/// the same state.
///
/// A file of histories, compressed, integers big-endian:
///
/// ```
/// histories | for each: commands | for each: length, CommandRecord | SHA-256 of all that came of them
/// ```
class RecordedHistoriesTest {
    private static final int HISTORIES = 100;
    private static final int COMMANDS = 150;

    /// All levels but this version's own.
    static IntStream releasedLevels() {
        return IntStream.range(FeatureRange.FIRST_LEVEL, FeatureRange.SUPPORTED.max());
    }

    @ParameterizedTest
    @MethodSource("releasedLevels")
    void aReleasedFeatureLevelIsDecidedAsEver(int level) throws Exception {
        var recorded = "/histories/feature-level-" + level + ".gz";
        try (var file = new DataInputStream(new GZIPInputStream(
                Objects.requireNonNull(RecordedHistoriesTest.class.getResourceAsStream(recorded), recorded)))) {
            int histories = file.readInt();
            assertTrue(histories > 0);
            for (int history = 0; history < histories; history++) {
                var outcome = new Outcome();
                int commands = file.readInt();
                for (int i = 0; i < commands; i++) {
                    outcome.apply(CommandCodec.decode(ByteBuffer.wrap(file.readNBytes(file.readInt()))));
                }
                assertEquals(level, outcome.state.featureLevel());
                assertArrayEquals(
                        file.readNBytes(32), outcome.hash(), "history " + history + " is decided in another way");
            }
        }
    }

    /// A rule that no history reaches could change unnoticed after the next release.
    @Test
    void aRecordingHasEveryKindOfCommandAndEvent() throws IOException {
        var missing = new HashSet<Class<?>>();
        for (var kind : List.of(MetadataCommand.class, MetadataEvent.class)) {
            missing.addAll(List.of(kind.getPermittedSubclasses()));
        }
        // These occur only on the way to the floor. `ReservedNamesTest` fixes their outcome.
        missing.removeAll(List.of(MetadataCommand.FinalizeWithRenames.class, MetadataEvent.TopicRenamed.class));
        for (int seed = 0; seed < HISTORIES && !missing.isEmpty(); seed++) {
            var outcome = new Outcome();
            var _ = history(new RandomOperations(seed), FeatureRange.SUPPORTED.max(), true, outcome);
            missing.removeIf(kind -> outcome.accepted.stream().anyMatch(kind::isAssignableFrom));
        }
        assertEquals(Set.of(), missing);
    }

    /// Writes such a file with what this version decides up to a level:
    /// `-Dweirlog.record=FILE -Dweirlog.record.level=LEVEL`.
    @Test
    @EnabledIfSystemProperty(named = "weirlog.record", matches = ".+")
    void record() throws Exception {
        int level = Integer.getInteger("weirlog.record.level", FeatureRange.SUPPORTED.max());
        try (var file = new DataOutputStream(
                new GZIPOutputStream(Files.newOutputStream(Path.of(System.getProperty("weirlog.record")))))) {
            file.writeInt(HISTORIES);
            int written = 0;
            for (int seed = 0; written < HISTORIES; seed++) {
                // Every other history reaches the level on its way, with the state that the lower levels have left.
                var history = history(new RandomOperations(seed), level, written % 2 == 0, new Outcome());
                if (history.isPresent()) {
                    file.write(history.get());
                    written++;
                }
            }
        }
    }

    /// Returns the bytes of a history, or empty if it does not reach the level.
    private static Optional<byte[]> history(
            RandomOperations commands, int level, boolean beginsAtLevel, Outcome outcome) throws IOException {
        var history = new ByteArrayOutputStream();
        var file = new DataOutputStream(history);
        file.writeInt(COMMANDS);
        for (int i = 0; i < COMMANDS; i++) {
            var command = i == 0 && beginsAtLevel
                    ? new FinalizeFeatureLevel(new RequestId(new UUID(-1, -1)), level)
                    : commands.next(outcome.state);
            while (command instanceof FinalizeFeatureLevel(var _, int wanted) && wanted > level) {
                command = commands.next(outcome.state);
            }
            byte[] bytes = CommandCodec.encode(command);
            file.writeInt(bytes.length);
            file.write(bytes);
            outcome.apply(command);
        }
        file.write(outcome.hash());
        return outcome.state.featureLevel() == level ? Optional.of(history.toByteArray()) : Optional.empty();
    }

    /// Everything that a history of commands leads to.
    private static final class Outcome {
        private final MessageDigest digest = sha256();

        /// The kinds of commands that were not refused, and of their events.
        private final Set<Class<?>> accepted = new HashSet<>();

        private MetadataState state = MetadataState.EMPTY;

        void apply(MetadataCommand command) {
            Applied applied = MetadataMachine.apply(state, state.index() + 1, command);
            state = applied.state();
            if (!(applied.reply() instanceof MetadataReply.Rejected)) {
                accepted.add(command.getClass());
                applied.events().forEach(event -> accepted.add(event.getClass()));
            }
            applied.events()
                    .forEach(event -> digest.update(EventCodec.record(event).toByteArray()));
            digest.update(ReplyCodec.encode(applied.reply()));
        }

        byte[] hash() {
            digest.update(SnapshotCodec.encode(state));
            return digest.digest();
        }

        private static MessageDigest sha256() {
            try {
                return MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every Java runtime has SHA-256", e);
            }
        }
    }
}
