package io.weirlog.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// The tables of the page are what the code says. `-Dweirlog.pages.rewrite=true` writes them anew.
class ConfigurationPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/configuration.md");

    /// What stands before the tables is written by hand.
    private static final String BEGIN = "<!-- Generated from here on: see docs/internals/extending.md. -->\n\n";

    @Test
    void itsTablesAreWhatTheCodeSays() throws IOException {
        var page = Files.readString(PAGE);
        var written = page.substring(0, page.indexOf(BEGIN) + BEGIN.length());
        if (Boolean.getBoolean("weirlog.pages.rewrite")) {
            Files.writeString(PAGE, written + ConfigurationPage.tables());
        }
        assertEquals(
                written + ConfigurationPage.tables(),
                Files.readString(PAGE),
                "run this test with -Dweirlog.pages.rewrite=true, which writes the page");
    }
}
