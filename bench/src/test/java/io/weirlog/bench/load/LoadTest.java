package io.weirlog.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.bench.Figures;
import io.weirlog.bench.everyday.EverydayLoad;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LoadTest {
    /// The share of their clients that the everyday loads get here.
    private static final double FEW = 0.1;

    @BeforeAll
    static void findLauncher() {
        System.setProperty(
                "weirlog.launcher",
                Path.of("..", "weirlog").toAbsolutePath().normalize().toString());
    }

    /// Every part of a load run works; how fast is no matter of a test.
    @Test
    @Tag("long")
    void aSmallRunEndsWell() {
        var exitCode = new Load()
                .execute(
                        "--case=throughput,latency,transactions,idle",
                        "--only=weirlog fsync",
                        "--mebibytes=1",
                        "--warm-up-seconds=1",
                        "--rounds=1",
                        "--keys=0,10",
                        "--rate=100",
                        "--latency-seconds=1",
                        "--transaction-seconds=1",
                        "--idle-replicas=10",
                        "--idle-seconds=1",
                        "--compression=zstd");
        assertEquals(0, exitCode);
    }

    /// This build stands in for the release, whose client gets a class loader of its own.
    @Test
    @Tag("long")
    void theComparisonCountsTheSyncsOfARelease() {
        var comparison = new Comparison();
        var options = "--release=../deploy/target/weirlog --only=release --rounds=1 --warm-up-seconds=0 --seconds=0.1";
        assertEquals(0, comparison.execute(options.split(" ")));
        for (var row : List.of(
                ComparedLoad.WRITE.row(NodeCosts.SYNCS),
                ComparedLoad.READ.row(NodeCosts.RATE),
                ComparedLoad.RECEIPT_100.row(ComparedTurns.MEDIAN),
                ComparedLoad.PRODUCERS.row(NodeCosts.CPU))) {
            assertTrue(comparison.measured().median(row, Contenders.RELEASE).orElse(0) > 0, row);
        }
    }

    /// The benchmark itself fails unless each call is answered, and each job is done.
    @Test
    @Tag("long")
    void theJavaLibrarysJobsEndWell() {
        var options = "--language=java --job=work,ordered,put,write_id,handover --without=beanstalkd,redis"
                + " --rounds=1 --warm-up-rounds=0";
        assertEquals(0, new Libraries().execute(options.split(" ")));
    }

    /// The benchmark itself fails unless the copies are complete, and a checkpoint is made.
    @Test
    @Tag("long")
    void aSmallMirrorRunEndsWell() {
        var options = "--alone --mebibytes=1 --warm-up-rounds=0 --rounds=1 --topics=2 --nodes=1 --rate=100 --seconds=1";
        assertEquals(0, new MirrorLoad().execute(options.split(" ")));
    }

    @Test
    @Tag("long")
    void eachEverydayLoadHasItsCosts() {
        var all = List.of(EverydayLoad.values());
        var figures = everyday(all, "--case=loads,latency,large,sustained");
        for (var writes : List.of(LargeWrites.BURST, LargeWrites.SUSTAINED)) {
            assertMeasured(figures, writes + LargeWrites.OF_FLOOR);
        }
    }

    @Test
    @Tag("long")
    void everydayLoadsRunWithTlsAnArchiveAndTwoDisks() {
        var loads = List.of(EverydayLoad.LZ4, EverydayLoad.FETCH);
        var figures = everyday(loads, "--case=loads", "--tls", "--archive", "--disks=2");
        assertMeasured(figures, EverydayCases.row(EverydayLoad.FETCH, FEW, EverydayCases.RESIDENT));
    }

    /// The benchmark itself fails unless each request is answered, and each reader gets each of its records once.
    private static Figures everyday(List<EverydayLoad> loads, String... options) {
        var arguments = new ArrayList<>(List.of(
                "--only=" + Contenders.FSYNC,
                "--nodes=1",
                "--rounds=1",
                "--seconds=0.2",
                "--warm-up-seconds=0",
                "--mebibytes=1",
                "--sustained-mebibytes=1",
                "--connections=" + FEW));
        loads.forEach(load -> arguments.add("--load=" + load));
        arguments.addAll(List.of(options));
        var benchmark = new Everyday();
        assertEquals(0, benchmark.execute(arguments.toArray(String[]::new)));
        var figures = benchmark.measured().firstEntry().getValue();
        for (var load : loads) {
            for (var figure :
                    List.of(EverydayCases.CPU, EverydayCases.WAKE_UPS, EverydayCases.ALLOCATED, EverydayCases.MEDIAN)) {
                assertMeasured(figures, EverydayCases.row(load, FEW, figure));
            }
        }
        return figures;
    }

    private static void assertMeasured(Figures figures, String row) {
        var value = figures.median(row, Contenders.FSYNC).orElse(0);
        assertTrue(value > 0 && Double.isFinite(value), row + " is " + value);
    }

    @Test
    @Tag("long")
    void aSmallRunThroughTheProxyEndsWell() {
        assertEquals(0, new Scale().execute("--case=distant_client", "--only=weirlog fsync", "--quick", "--rounds=1"));
    }
}
