package io.weirlog.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenewalsTest {
    private static final Instant ISSUED = Instant.parse("2026-01-01T00:00:00Z");

    /// The chart lets cert-manager renew its 90 days when 30 are left.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Weirlog cluster-1 |  365 | 31 | false
            Weirlog cluster-1 |  365 | 29 | true
            Weirlog cluster-1 |    1 |  1 | true
            Example           | 3650 | 31 | false
            Example           | 3650 | 29 | true
            Example           |   90 | 29 | false
            Example           |   90 | 22 | true
            Example           |    6 |  2 | false
            Example           |    6 |  1 | true
            Example           |    6 | -1 | true
            """)
    void theNoticeIsAMonthUnlessAToolMayStillRenew(String authority, int days, int daysLeft, boolean due)
            throws Exception {
        var validity = new DevelopmentCa.Validity(ISSUED, Duration.ofDays(days));
        var pem = DevelopmentCa.create(authority, validity)
                .client("ann", validity)
                .certificatePem();
        var certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
        assertEquals(due, Renewals.isDue(certificate, ISSUED.plus(Duration.ofDays(days - daysLeft))));
    }
}
