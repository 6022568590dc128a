package io.weirlog.server.config;

import io.weirlog.fixture.GeneratedPage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The tables of the page are what the code says. `-Dweirlog.pages.rewrite=true` writes them anew.
class ConfigurationPageTest {
    @Test
    void itsTablesAreWhatTheCodeSays() throws IOException {
        GeneratedPage.assertCurrent("configuration.md", ConfigurationPage.tables());
    }
}
