package io.weirlog.cli;

import io.weirlog.server.fixture.BoringSsl;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Puts every caller before the engine that secures replication's frames.
@Tag("slow")
@ExtendWith(BoringSsl.class)
class BoringSslMatrixTest extends TlsMatrixTest {
    BoringSslMatrixTest(@TempDir Path folder) throws IOException {
        super(folder);
    }
}
