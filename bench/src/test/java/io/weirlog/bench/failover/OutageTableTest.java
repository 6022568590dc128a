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

        var text = text(table);
        assertTrue(text.contains("| a node is killed | 1.5 | 1.1 / 1.1 |"), text);
        assertTrue(text.contains("| a member leaves | 0.5 | 0.4 / 0.4 |"), text);
        assertTrue(text.contains("| a member leaves | Weirlog | Java | – | – | 0.4 / 0.4 | – | – | 1.1 / 1.1 |"), text);
    }

    @Test
    void waitsDoNotCountAsMovedLeadersAndFailedRunsAreListed() {
        var table = new OutageTable();
        table.add(Fault.SHORT_PAUSE, Product.WEIRLOG, 0);
        table.add(Fault.SHORT_PAUSE, Product.WEIRLOG, Map.of(Library.JAVA, Map.of(Waits.WRITER, 2.1)));
        table.addFailure("KILL at KAFKA, run 2: node 1 has ended");

        var text = text(table);
        assertTrue(text.contains("| a pause of 2 s: moved leaders | 0 | 0 / 0 |"), text);
        assertTrue(text.contains("| Weirlog | Java | 2.1 / 2.1 |"), text);
        assertTrue(text.contains("- KILL at KAFKA, run 2: node 1 has ended"), text);
    }

    @Test
    void aWholeFaultOutranksEveryFigure() {
        var table = new OutageTable();
        for (double seconds : new double[] {Waits.WHOLE_FAULT, 3.0, 70.0}) {
            table.add(Fault.KILL, Product.WEIRLOG, Map.of(Library.JAVA, Map.of(Waits.WRITER, seconds)));
        }

        assertTrue(text(table).contains("| a node is killed | 1.5 | 70 / whole fault |"), text(table));
    }

    private static String text(OutageTable table) {
        var bytes = new ByteArrayOutputStream();
        table.print(new PrintStream(bytes, true, UTF_8));
        return bytes.toString(UTF_8);
    }
}
