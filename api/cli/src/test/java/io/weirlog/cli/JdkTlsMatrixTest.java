package io.weirlog.cli;

import io.weirlog.server.fixture.JdkTls;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@ExtendWith(JdkTls.class)
class JdkTlsMatrixTest extends TlsMatrixTest {
    JdkTlsMatrixTest(@TempDir Path folder) throws IOException {
        super(folder);
    }
}
