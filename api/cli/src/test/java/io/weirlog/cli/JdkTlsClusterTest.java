package io.weirlog.cli;

import io.weirlog.server.fixture.JdkTls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("slow")
@ExtendWith(JdkTls.class)
class JdkTlsClusterTest extends TlsClusterTest {}
