package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Locale;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogFileNamesTest {
    private static final Path FOLDER = Path.of("orders-0");

    @ParameterizedTest
    @ValueSource(strings = {"en", "ar-EG", "th-TH-u-nu-thai"})
    void namesAreTheSameInEveryLanguage(String language) {
        var own = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag(language));
        try {
            assertEquals(
                    FOLDER.resolve("00000000000000000042.log"), LogFileNames.segmentFile(FOLDER, 42, LogFileNames.LOG));
            assertEquals(
                    FOLDER.resolve("00000000000000000000-09223372036854775807.swap"),
                    LogFileNames.swapFile(FOLDER, new LogFileNames.SwapRange(0, Long.MAX_VALUE)));
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, own);
        }
    }

    @Test
    void onlyTheWholeSuffixCounts() {
        assertEquals(OptionalLong.of(42), LogFileNames.baseOffset("00000000000000000042.log", LogFileNames.LOG));
        assertEquals(
                OptionalLong.empty(), LogFileNames.baseOffset("00000000000000000042.log.deleted", LogFileNames.LOG));
        assertEquals(OptionalLong.empty(), LogFileNames.baseOffset("42.log", LogFileNames.LOG));
    }
}
