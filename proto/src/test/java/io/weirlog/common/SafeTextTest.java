package io.weirlog.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class SafeTextTest {
    @Test
    void aQuotedValueIsOneShortLineWithoutHalfACharacter() {
        assertEquals("'a?b'", SafeText.quoted("a\nb"));
        assertEquals("'" + "x".repeat(64) + "'", SafeText.quoted("x".repeat(64)));
        assertEquals("'" + "x".repeat(63) + "?…'", SafeText.quoted("x".repeat(63) + "😀".repeat(1000)));
    }
}
