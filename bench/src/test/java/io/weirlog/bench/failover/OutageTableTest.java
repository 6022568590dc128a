package io.weirlog.bench.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutageTableTest {
    @Test
    void onlyGroupsCountForTheGoalOfAChangeOfMembers() {
        var table = new OutageTable();
        var waits = Map.of(Library.JAVA, Map.of("group", 0.4, "worker", 1.1, Waits.ERRORS, 3.0));
        table.add(Fault.KILL, Product.WEIRLOG, waits);
        table.add(Fault.MEMBER_LEAVES, Product.WEIRLOG, waits);

        var bytes = new ByteArrayOutputStream();
        table.print(new PrintStream(bytes, true, UTF_8));

        var text = bytes.toString(UTF_8);
        assertTrue(text.contains("| a node is killed | 1.5 | 1.1 / 1.1 |"), text);
        assertTrue(text.contains("| a member leaves | 0.5 | 0.4 / 0.4 |"), text);
        assertTrue(text.contains("| a member leaves | Weirlog | Java | – | – | 0.4 / 0.4 | – | – | 1.1 / 1.1 |"), text);
    }
}
