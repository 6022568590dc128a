package io.weirlog.cli.archive;

import static io.weirlog.cli.archive.ArchivingNode.assertSays;
import static io.weirlog.cli.archive.ArchivingNode.offline;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.cli.Main;
import io.weirlog.cli.support.Streams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveVerifyTest {
    @TempDir
    private Path folder;

    @Test
    void aStoreWithoutABackupNamesTheCause() throws IOException {
        var verify = "archive verify --archive " + folder;
        assertSays("does not exist", offline(1, verify + "/absent"));
        assertSays("it is empty", offline(1, verify));
        Files.createDirectory(folder.resolve("photos"));
        assertSays("only other objects", offline(1, verify));
        Files.createDirectories(folder.resolve("shop.0123456789/topics"));
        assertSays("unfinished copy", offline(1, verify));
        assertSays("unfinished copy", offline(1, verify + " --from shop"));
        assertSays("unfinished copy", offline(1, verify + " --from shop.0123456789"));
        assertSays("the folder above", offline(1, verify + "/shop.0123456789"));
        assertSays("excludes", offline(2, verify + " --repair --from shop"));
    }

    @Test
    @Tag("slow")
    void aHalfCopiedStoreIsNamedAndNeverCountsAsRepaired() throws Exception {
        try (var shop = ArchivingNode.start(folder, "shop")) {
            shop.create("orders", 3, "retention.ms=-1");
            var keys = shop.keys("orders");
            var copy = folder.resolve("copy");
            for (var key : shop.list("")) {
                if (!key.endsWith(".manifest") && !key.equals(keys.get(2))) {
                    Files.createDirectories(copy.resolve(key + "/..").normalize());
                    Files.copy(shop.store().resolve(key), copy.resolve(key));
                }
            }
            var flipped = Files.readAllBytes(copy.resolve(keys.get(3)));
            flipped[100] ^= 1;
            Files.write(copy.resolve(keys.get(3)), flipped);

            var output = shop.run(1, "archive verify --repair --archive " + copy);
            assertSays(keys.getFirst(), output);
            // Without a manifest, nothing proves that the damaged object was committed. Its offset counts as missing.
            assertSays("not repaired: orders-0, offsets 1-2", output);
            assertSays("unfinished copy", output);
            assertFalse(output.contains("given up"), output);
        }
    }

    @Test
    @Tag("slow")
    void recordsThatNoDiskHasStayLostUntilTheyAreGivenUp() throws Exception {
        try (var shop = ArchivingNode.start(folder, "shop")) {
            shop.create("cold", 3, "local.retention.bytes=0 -c file.delete.delay.ms=0");
            await(() -> !Files.exists(folder.resolve("shop/partitions/cold-0/00000000000000000000.log")));
            Files.delete(shop.store().resolve(shop.keys("cold").get(1)));
            assertSays("not repaired: cold-0, offsets 0-0", shop.verify(1, "--repair"));

            shop.run(0, "archive repair cold --partition 0 --give-up 0-0 --yes");
            shop.run(0, "archive flush");
            assertSays("warning: cold-0, offsets 0-0", shop.verify(0, ""));
        }
    }

    @Test
    @Tag("slow")
    void earlierTimesAndDeletedTopicsAreVerifiedWithoutAWrite() throws Exception {
        try (var shop = ArchivingNode.start(folder, "shop")) {
            shop.create("orders", 1, "retention.ms=-1");
            var early = shop.keys("orders");
            var time = Instant.now();
            shop.write("orders", 1);
            shop.run(0, "topic delete orders --yes");
            shop.run(0, "archive flush");
            Files.delete(shop.store().resolve(early.getFirst()));
            var objects = shop.list("");

            var terminal = new ByteArrayOutputStream();
            assertEquals(
                    0,
                    Main.run(
                            Streams.of(InputStream.nullInputStream(), terminal, terminal, true),
                            "archive",
                            "verify",
                            "--archive=" + shop.store()));
            assertSays("verifying 100%", terminal.toString(StandardCharsets.UTF_8));
            assertSays("\"key\":\"" + early.getFirst(), shop.verify(1, "-o json --at " + time));
            assertSays("the next one is of", shop.verify(1, "--at 2000-01-01T00:00:00Z"));
            assertSays("no topic 'absent'", shop.verify(1, "absent"));
            assertSays("no backup 'other'", shop.verify(1, "--from other"));
            assertEquals(objects, shop.list(""));

            Files.delete(shop.store().resolve(early.getLast()));
            assertSays("deleted topic orders-0, offsets 0-0", shop.verify(1, "--repair"));
        }
    }
}
