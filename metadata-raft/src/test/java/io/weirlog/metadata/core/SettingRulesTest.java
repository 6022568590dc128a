package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.SettingImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SettingRulesTest {
    private static final Optional<BrokerId> ONE = Optional.of(new BrokerId(1));

    private final Cluster cluster = new Cluster();

    private void upgrade() {
        cluster.raiseLevel(3);
        cluster.register(1);
    }

    private static MetadataCommand alter(Optional<BrokerId> node, Map<String, String> set, String... unset) {
        return new MetadataCommand.AlterSettings(Commands.request(), node, set, Set.of(unset), OptionalLong.empty(), 0);
    }

    @Test
    void storesWhatAPlainModelStores() throws Exception {
        upgrade();
        var random = new Random(1);
        var model = new HashMap<String, SettingImage>();
        for (int step = 0; step < 300; step++) {
            long now = step;
            var node = ONE.filter(_ -> random.nextBoolean());
            var key = "k" + random.nextInt(3);
            var expiry = random.nextBoolean() ? OptionalLong.of(now + 1 + random.nextInt(20)) : OptionalLong.empty();
            boolean sets = random.nextInt(4) > 0;
            cluster.accepted(new MetadataCommand.AlterSettings(
                    Commands.request(),
                    node,
                    sets ? Map.of(key, "v" + step) : Map.of(),
                    sets ? Set.of() : Set.of(key),
                    expiry,
                    now));

            model.values().removeIf(one -> one.expiryMillis().orElse(Long.MAX_VALUE) <= now);
            model.remove(node + key + true);
            if (sets) {
                model.put(node + key + expiry.isPresent(), new SettingImage(node, key, "v" + step, expiry));
            } else {
                model.remove(node + key + false);
            }
            assertEquals(
                    model.values().stream().sorted(SettingImage.ORDER).toList(),
                    cluster.state().settings());
        }
        assertFalse(model.isEmpty());
        assertEquals(
                cluster.state().settings(),
                SnapshotCodec.decode(SnapshotCodec.encode(cluster.state())).settings());
    }

    @Test
    void refusesWhatItCannotStore() {
        assertEquals(
                RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                cluster.rejection(alter(Optional.empty(), Map.of("a", "1"))).reason());
        upgrade();
        assertEquals(
                RejectReason.BROKER_NOT_FOUND,
                cluster.rejection(alter(Optional.of(new BrokerId(9)), Map.of("a", "1")))
                        .reason());
        var many = IntStream.range(0, SettingRules.BYTES_MAX / 300)
                .boxed()
                .collect(Collectors.toMap(i -> "k" + i, _ -> "v".repeat(300)));
        for (var bad : List.of(
                alter(ONE, Map.of("a", "1"), "a"),
                alter(ONE, Map.of("a", "1\n")),
                alter(ONE, Map.of("a".repeat(301), "1")),
                alter(ONE, many))) {
            assertEquals(RejectReason.INVALID_CONFIG, cluster.rejection(bad).reason());
        }
    }

    @Test
    void theValuesOfABrokerLastUntilItIsUnregistered() {
        upgrade();
        cluster.accepted(alter(ONE, Map.of("own", "1")));
        cluster.accepted(alter(Optional.empty(), Map.of("shared", "1")));
        cluster.fence(1);
        assertEquals(2, cluster.state().settings().size());
        cluster.accepted(new MetadataCommand.UnregisterBroker(Commands.request(), ONE.orElseThrow(), cluster.epoch(1)));
        assertEquals(
                List.of("shared"),
                cluster.state().settings().stream().map(SettingImage::key).toList());
    }
}
