package io.weirlog.deploy.cluster;

import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A file system on a loop device, which only the programs see that are started on it. For tests that need
/// [io.weirlog.deploy.Tool#LOOP_DEVICES].
final class FreezableDisk implements AutoCloseable {
    /// The keeper freezes only its working directory, which is the root of the file system that it has just mounted.
    /// The guard runs in a session of its own, so it survives whatever kills the test or the keeper. Its input ends
    /// with the keeper; it then thaws and unmounts.
    private static final String KEEPER = """
            PATH=$PATH:/usr/sbin:/sbin
            truncate -s 2G "$1.img" && mkfs.ext4 -q -J size=16 -E lazy_journal_init=1 "$1.img" &&
                mount -o loop,noinit_itable "$1.img" "$1" && cd "$1" && mountpoint -q . || exit 1
            exec 3>&1
            {
                echo "mounted $$" >&3
                while read -r number option; do
                    fsfreeze "$option" . && echo "done $number" >&3 || exit 1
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

    static FreezableDisk mount(Path folder) throws IOException, InterruptedException {
        Files.createDirectories(folder);
        var keeper = Run.of(new ProcessBuilder(
                "unshare", "--mount", "--propagation", "private", "sh", "-c", KEEPER, "keeper", folder.toString()));
        var line = keeper.line(text -> text.startsWith("mounted "));
        return new FreezableDisk(keeper, line.substring("mounted ".length()));
    }

    /// What makes a program see the disk, to be put before its command.
    List<String> prefix() {
        return List.of("nsenter", "--mount=/proc/" + pid + "/ns/mnt", "--");
    }

    /// Every write waits from now on, until [#thaw] or [#close].
    void freeze() throws InterruptedException {
        command("--freeze");
    }

    void thaw() throws InterruptedException {
        command("--unfreeze");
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
