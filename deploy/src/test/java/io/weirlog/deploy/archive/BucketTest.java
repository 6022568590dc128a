package io.weirlog.deploy.archive;

import static io.weirlog.log.fault.StoreContract.fails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.log.fault.StoreContract;
import io.weirlog.log.store.ObjectStore.Body;
import io.weirlog.log.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The S3 store and `weirlog archive check` against a real service.
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.SEAWEEDFS)
class BucketTest {
    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private static SeaweedFs service;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        service = SeaweedFs.start(folder);
    }

    @Test
    void keepsTheContract() throws IOException {
        try (var store = service.open()) {
            StoreContract.behavesLikeAMap(store, 40);
            StoreContract.refusesBadInput(store);
            StoreContract.listsInPagesDuringDeletions(store);
        }
    }

    @Test
    void aKilledServiceIsRetriableAndComesBackWithItsObjects() throws Exception {
        var bytes = new byte[9 << 20];
        new Random(1).nextBytes(bytes);
        try (var store = service.open()) {
            store.put("kept", Body.of(bytes));
            service.kill();
            fails(Kind.RETRIABLE, () -> store.read("kept", 0, 1));
            service.restart();
            assertArrayEquals(bytes, store.readAll("kept", bytes.length));
        }
    }

    @Test
    void checkNamesTheProblemAndNoSecret(@TempDir Path folder) throws IOException {
        assertEquals(
                6,
                check().success().stream().filter(line -> line.endsWith(" ok")).count());
        assertRefused("the bucket does not exist", check("--archive", "s3://absent"));
        var file = folder.resolve("keys");
        var setting = "--set=archive.s3.credentials.file=" + file;
        assertRefused("cannot read the credentials", check(setting));
        Files.writeString(file, "aws_access_key_id=" + SeaweedFs.ACCESS_KEY + "\naws_secret_access_key=a-secret-key");
        assertRefused("the secret key is wrong", check(setting));
        Files.writeString(file, "aws_access_key_id=nobody\naws_secret_access_key=a-secret-key");
        assertRefused("does not know the access key", check(setting));
    }

    @Test
    void theServiceAcceptsTheOtherChecksums() {
        check("--set=archive.s3.checksum=crc32c").success();
        check("--set=archive.s3.checksum=sha256", "--set=archive.s3.storage.class=STANDARD_IA")
                .success();
    }

    private static void assertRefused(String reason, Command check) {
        assertEquals(1, check.exitCode(), check.output());
        assertTrue(check.output().contains(reason), check.output());
        assertFalse(check.output().contains("-secret-key"), check.output());
    }

    private static Command check(String... more) {
        var arguments = new ArrayList<>(List.of("archive", "check"));
        service.settings().forEach((key, value) -> arguments.add("--set=" + key + "=" + value));
        arguments.addAll(List.of(more));
        return Command.run(arguments.toArray(String[]::new));
    }
}
