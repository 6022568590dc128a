package io.weirlog.deploy.alert;

import static org.junit.jupiter.api.Assertions.*;

import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/// A mirror copies one node to another. Prometheus reads only the mirror, or only the standby's node.
@Timeout(300)
@Needs(Tool.PROMETHEUS)
@Tag("long")
@Tag("side-by-side")
class MirrorAlertsTest implements Watched {
    @TempDir
    private Path folder;

    private WatchedCluster standby;
    private Run primary;
    private Run mirror;
    private String source = "";
    private String target = "";

    @BeforeEach
    void start() throws Exception {
        standby = new WatchedCluster(folder, 1, "schemas.port=0");
        target = standby.servers().addresses().getFirst();
        primary = Run.weirlog("dev", "--data-dir", folder + "/primary", "--port", "0", "-c", "schemas.port=0");
        source = primary.awaitReady();
        succeed(source, "topic create orders");
        startMirror();

        prometheus().awaitValue("min_over_time(up[3s] offset 3s) and max_over_time(weirlog_mirror_standby[1m]) == 0");
        prometheus().awaitValue("min_over_time(weirlog_mirror_connected[3s]) == 1");
        assertEquals(
                OptionalDouble.empty(),
                prometheus().value("ALERTS{alertname=~'WeirlogMirror.*'}"),
                "a mirror that waits for a demotion raises nothing");
        succeed(target, "mirror demote --yes");
        mirror.line(line -> line.contains("the first checkpoint is stored"));
        prometheus().awaitValue("weirlog_mirror_recovery_point_age_seconds < 10 and weirlog_mirror_standby == 1");
    }

    private void startMirror() throws Exception {
        mirror =
                Run.weirlog("mirror", "run", "--from", source, "-b", target, "--interval", "1s", "--metrics-port", "0");
        var url = mirror.line(line -> line.contains("metrics are at ")).replaceFirst(".* ", "");
        prometheus().watchInstead(List.of(URI.create(url).getAuthority()));
    }

    private static void succeed(String address, String line) {
        Command.run((line + " -b " + address).split(" ")).success();
    }

    private static void register(String address, String type) {
        Command.runWithInput(
                        '"' + type + '"', ("schema register orders-value - --format avro -b " + address).split(" "))
                .success();
    }

    @AfterEach
    void stop() {
        mirror.close();
        primary.close();
        standby.close();
    }

    @Override
    public WatchedCluster cluster() {
        return standby;
    }

    @Fires({"WeirlogMirrorTopicStopped", "WeirlogMirrorSubjectStopped", "WeirlogMirrorRightsDiffer"})
    void theSitesDriftApart() throws Exception {
        mirror.pause();
        succeed(target, "topic alter orders --partitions 9 --yes");
        succeed(target, "acl add ann --read orders");
        register(source, "string");
        succeed(target, "schema mode readwrite");
        register(target, "long");
        succeed(target, "schema mode import --force");
        mirror.resume();
    }

    @Fires("WeirlogMirrorBehind")
    void thePrimaryDies() throws Exception {
        primary.kill();
        prometheus().watchInstead(standby.targets());
    }

    @Fires("WeirlogMirrorBehind")
    void theStateIsDeleted() throws Exception {
        succeed(target, "topic delete weirlog-mirror --yes");
        prometheus().watchInstead(standby.targets());
    }

    @Fires("WeirlogMirrorDisconnected")
    void aWaitingMirrorCannotReachTheOtherSite() throws Exception {
        succeed(target, "mirror promote --force --yes");
        prometheus().awaitValue("weirlog_mirror_standby == 0 and weirlog_mirror_connected == 1");
        primary.kill();
    }

    @Fires("WeirlogMirrorBehind")
    void theMirrorIsGoneWithItsTarget() throws Exception {
        mirror.kill();
        prometheus().watchInstead(standby.targets());
    }

    @Fires("WeirlogMirrorDisconnected")
    void aRestartedMirrorCannotReachTheStandby() throws Exception {
        mirror.kill();
        standby.kill(1);
        startMirror();
        prometheus().awaitValue("count(weirlog_mirror_standby offset 10s != weirlog_mirror_standby offset 10s)");
    }
}
