package io.weirlog.server.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.balance.Survey;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalLoadTest {
    private static final long GB = 1_000_000_000;
    private static final BrokerId BROKER = new BrokerId(1);

    @ParameterizedTest
    @CsvSource({"252, 22, 40, false", "252, 81, 19, true", "100, 79, 21, false", "100, 81, 19, true"})
    void aDiskIsAsFullAsDfSays(long total, long used, long available, boolean isFull) {
        long sizeBytes = LocalLoad.sizeBytes(total * GB, (total - used) * GB, available * GB);
        var disk = new Survey.Disk("/data", sizeBytes, available * GB, false, false, false);
        var none = OptionalLong.empty();
        var report = new Survey.Report(List.of(disk), Map.of(), Map.of(), none, none, none, Set.of());
        assertEquals(isFull, new Survey(Map.of(BROKER, report)).isFull(BROKER, 80));
    }
}
