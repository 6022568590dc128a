package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// How `./check all` runs the long tests.
@Tag("slow")
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts of .ci are for Linux")
class LongTierTest extends StandIns {
    private static final String LEDGER = "target/all/whole/ledger";

    @Test
    void aRunKeepsItsResultsUntilBothTiersHavePassed() throws Exception {
        checkout.testClass("log", "ATest", "long");
        checkout.write(LEDGER, "");
        checkout.write("LONG.exit", "3");
        assertEnds(3, "./check all", "all: NOT FINISHED");
        checkout.write("LONG.exit", "1");
        assertEnds(1, "./check all", "all: FAILED");
        checkout.write("LONG.exit", "0");
        assertEnds(3, "./check all --minutes 0", "quick tier: not run");
        checkout.write("SLOW.exit", "1");
        assertEnds(1, "./check all", "all: FAILED");
        checkout.write("SLOW.exit", "0");
        assertEnds(0, "./check all", "all: passed");
        assertTrue(checkout.has(LEDGER));

        assertEnds(3, "./check all --minutes 0");
        assertFalse(checkout.has(LEDGER));
        checkout.write(LEDGER, "");
        assertEnds(3, "./check all --minutes 0 --anew");
        assertFalse(checkout.has(LEDGER));
    }

    @Test
    void aPartOrAModuleRunsOnlyItsClasses() throws Exception {
        checkout.testClass("api/server", "ATest", "long");
        checkout.testClass("log", "BTest", "long");
        assertEnds(0, "./check all --part 2/2");
        assertEquals(List.of("BTest.java"), checkout.lines("LONG.classes"));
        assertEnds(0, "./check all -pl api/server");
        assertEquals(List.of("ATest.java"), checkout.lines("LONG.classes"));
    }
}
