package io.weirlog.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.fixture.FreePorts;
import io.weirlog.log.fault.FaultyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveCheckTest {
    @Test
    void aFolderPassesIfItExists(@TempDir Path folder) {
        Console.run("archive", "check", "--archive", folder.toString(), "-c", "roles=broker")
                .succeeded();
        var absent = Console.run("archive", "check", "--archive", folder + "/absent");
        assertEquals(1, absent.code());
        assertTrue(absent.err().contains("does not exist"), absent.err());
    }

    @Test
    void theArchiveMarkersAreNamedAndTheirAbsenceIsNoFailure(@TempDir Path folder) throws IOException {
        var ofCluster = Files.createDirectory(folder.resolve("shop.998f4a50a7"));
        var without =
                Console.run("archive", "check", "--archive", folder.toString()).succeeded();
        assertTrue(without.err().contains("has no archive marker"), without.err());
        Files.writeString(ofCluster.resolve("cluster"), "a marker");
        var with =
                Console.run("archive", "check", "--archive", folder.toString()).succeeded();
        assertTrue(with.err().contains("has an archive marker in shop.998f4a50a7"), with.err());
    }

    /// A page has 1,000 entries, and the marker's folder sorts after all other objects.
    @Test
    void markersAreSoughtOnlyInTheFirstPage(@TempDir Path folder) throws IOException {
        for (int i = 0; i < 1_000; i++) {
            Files.createFile(folder.resolve("other-" + i));
        }
        var ofCluster = Files.createDirectory(folder.resolve("shop.998f4a50a7"));
        Files.writeString(ofCluster.resolve("cluster"), "a marker");
        var check =
                Console.run("archive", "check", "--archive", folder.toString()).succeeded();
        assertTrue(check.err().contains("too many other objects to look for archive markers"), check.err());
    }

    @Test
    void eachFailedStepIsNamedAndTheObjectIsDeleted() {
        var store = new FaultyStore();
        store.inject((call, key) -> {
            store.objects().computeIfPresent(key, (_, bytes) -> new byte[bytes.length]);
            return call == FaultyStore.Call.LIST ? FaultyStore.Fault.REFUSED : FaultyStore.Fault.NONE;
        });
        var failed =
                StoreCheck.run(store).stream().filter(step -> step.problem().isPresent());
        assertEquals(
                List.of("read", "read a range", "list"),
                failed.map(StoreCheck.Step::name).toList());
        assertTrue(store.objects().isEmpty());
    }

    /// The endpoint is on the loopback address in case that a wrong setting passes.
    @ParameterizedTest
    @CsvSource({
        "archive.s3.region=here, no store is configured",
        "archive.url=s3://key:hush@bucket, s3://***@bucket",
        "archive.url=gs://bucket, s3://BUCKET",
        "archive.url=s3://bucket/../other, s3://BUCKET",
        "archive.url=bucket, names a directory",
        "archive.s3.endpoint=http://key:hush@127.0.0.1, without a user",
        "archive.s3.proxy=http://key:hush@127.0.0.1:1, without a login",
        "archive.s3.proxy=http://127.0.0.1, HOST:PORT",
        "archive.s3.checksum=none, crc32c",
        "archive.s3.encryption=kms, aws:kms",
        "archive.s3.kms.key=alias/archive, needs archive.s3.encryption",
        "archive.s3.storage.class=GLACIER, read directly",
        "archive.s3.credentials.source=file, needs archive.s3.credentials.file"
    })
    void aWrongSettingIsRefusedWithoutItsPassword(String setting, String words) {
        var endpoint = "archive.s3.endpoint=http://127.0.0.1:" + FreePorts.next();
        var check = Console.run("archive", "check", "-c", endpoint, "-c", setting);
        assertEquals(2, check.code(), check.err());
        assertTrue(check.err().contains(words), check.err());
        assertFalse(check.err().contains("hush"), check.err());
    }
}
