package io.weirlog.deploy.cluster;

import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A file system on a loop device, which only the programs see that are started on it. For tests that need
/// [io.weirlog.deploy.Tool#LOOP_DEVICES].
public final class FreezableDisk implements AutoCloseable {
    /// The keeper freezes or stops only its working directory, the root of the file system that it has just mounted.
    /// The guard runs in a session of its own, so it survives whatever kills the test or the keeper. Its input ends
    /// with the keeper; it then thaws and unmounts.
    private static final String KEEPER = """
            PATH=$PATH:/usr/sbin:/sbin
            [ -e "$1.img" ] || { truncate -s 2G "$1.img" && mkfs.ext4 -q -J size=16 -E lazy_journal_init=1 "$1.img"; }
            mount -o loop,noinit_itable "$1.img" "$1" && cd "$1" && mountpoint -q . || exit 1
            exec 3>&1
            {
                echo "mounted $$" >&3
                while read -r number option; do
                    if [ "$option" = --cut ]; then
                        # FS_IOC_SHUTDOWN without a flush. The copy keeps the old mount away from the next one.
                        perl -e 'open(F, "<", ".") && ioctl(F, 0x8004587D, $flag = pack("L", 2)) or die $!' &&
                            cp "$1.img" "$1.cut" && mv "$1.cut" "$1.img"
                    else
                        fsfreeze "$option" .
                    fi && echo "done $number" >&3 || exit 1
                done
            } | setsid -f sh -c 'cat; fsfreeze --unfreeze .; umount --lazy .' >/dev/null 2>&1 3>&-
            """;

    private final Run keeper;
    private final String pid;
    private int commands;

    private FreezableDisk(Run keeper, String pid) {
        this.keeper = keeper;
        this.pid = pid;
    }

    public static FreezableDisk mount(Path folder) throws IOException, InterruptedException {
        return mount(folder, List.of());
    }

    /// Mounts a further disk, whose programs see this one too.
    public FreezableDisk mountBeside(Path folder) throws IOException, InterruptedException {
        return mount(folder, prefix());
    }

    private static FreezableDisk mount(Path folder, List<String> prefix) throws IOException, InterruptedException {
        Files.createDirectories(folder);
        var command = new ProcessBuilder(
                "unshare", "--mount", "--propagation", "private", "sh", "-c", KEEPER, "keeper", folder.toString());
        command.command().addAll(0, prefix);
        var keeper = Run.of(command);
        var line = keeper.line(text -> text.startsWith("mounted "));
        return new FreezableDisk(keeper, line.substring("mounted ".length()));
    }

    /// What makes a program see the disk, to be put before its command.
    public List<String> prefix() {
        return List.of("nsenter", "--mount=/proc/" + pid + "/ns/mnt", "--");
    }

    /// Every write waits from now on, until [#thaw] or [#close].
    public void freeze() throws InterruptedException {
        command("--freeze");
    }

    public void thaw() throws InterruptedException {
        command("--unfreeze");
    }

    /// Stops the file system and drops its unsynced writes. The next [#mount] of the folder finds what is left.
    public void cutPower() throws InterruptedException {
        command("--cut");
    }

    /// Returns the path by which the test itself reaches the disk's root.
    public Path root() {
        return Path.of("/proc", pid, "cwd");
    }

    private void command(String option) throws InterruptedException {
        var number = ++commands;
        keeper.send(number + " " + option);
        keeper.line(("done " + number)::equals);
    }

    @Override
    public void close() {
        keeper.close();
    }
}
