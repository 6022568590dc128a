package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.store.StoreLocation;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ChartArchiveTest {
    @Test
    void onlyBrokersGetTheBucketAndItsSecret() {
        var chart = Chart.render(
                "archive.url=s3://history/prod",
                "archive.region=eu-west-1",
                "archive.existingSecret=bucket-keys",
                "archive.checksum=crc32c",
                "archive.encryption=aws:kms",
                "archive.kmsKey=alias/archive",
                "archive.storageClass=STANDARD_IA",
                "archive.proxy=http://proxy:3128",
                "controllers.separate=true");
        var brokers = chart.get("StatefulSet", "weirlog");
        var config = Settings.valid(Optional.empty(), Chart.environment(brokers, 0, ""));
        var bucket = (StoreLocation.Bucket) config.archive().orElseThrow().location();
        assertEquals("s3://history/prod/", bucket.url());
        assertEquals("eu-west-1", bucket.service().region());
        assertEquals("http://proxy:3128", bucket.service().proxy().orElseThrow().toString());
        assertEquals(
                new StoreLocation.Uploads(
                        StoreLocation.Checksum.CRC32C,
                        Optional.of("aws:kms"),
                        Optional.of("alias/archive"),
                        Optional.of("STANDARD_IA")),
                bucket.uploads());
        var file = bucket.credentials().file().orElseThrow();
        assertTrue(Documents.objects(Chart.container(brokers), "volumeMounts").stream()
                .anyMatch(mount -> file.startsWith(Documents.string(mount, "mountPath"))));
        assertTrue(brokers.toString().contains("bucket-keys"));
        assertEquals(2, chart.toString().split("bucket-keys", -1).length, "no other manifest names the secret");
    }

    @Test
    void twoSourcesOfCredentialsAreRefused() {
        var refused = assertThrows(
                RuntimeException.class,
                () -> Chart.text(
                        "archive.url=s3://history",
                        "archive.existingSecret=keys",
                        "archive.credentialsSource=web-identity"));
        assertTrue(refused.toString().contains("exclude each other"), refused::toString);
    }
}
