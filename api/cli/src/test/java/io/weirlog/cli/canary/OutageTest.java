package io.weirlog.cli.canary;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.cli.canary.Failure.Cause;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutageTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            UNAVAILABLE, LOST,        lost: look-up
            DENIED,      LOST,        lost: look-up
            DENIED,      UNREACHABLE, denied: check
            UNAVAILABLE, DENIED,      denied: look-up
            UNAVAILABLE, UNREACHABLE, unreachable: look-up
            UNAVAILABLE, UNAVAILABLE, unavailable: group did not work for 5s: check
            """)
    void namesTheCause(Cause ofCheck, Cause ofLookUp, String expected) {
        var outage = new Outage(new Availability("group", 0), Optional.of(new Failure(ofCheck, "check")));
        var failure = outage.diagnose(Optional.of(new Failure(ofLookUp, "look-up")), "", Duration.ofSeconds(5));
        assertEquals(expected, failure.line());
    }
}
