package io.weirlog.deploy.library;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A folder outside the checkout, into which the libraries are installed from their packages. Nothing is downloaded:
/// the dependencies are those that the machine has.
///
/// @param environment the variables of its scripts, besides `ROOT` for the checkout
record Installation(Path folder, Map<String, String> environment) {
    private static final long STEP_SECONDS = 240;
    private static final String PIP =
            "/usr/bin/python3 -m pip install -q --no-index --no-deps --no-build-isolation --no-cache-dir ";

    /// Installs the wheel into `site`, and checks that an installation from git is the same.
    void installPython() throws InterruptedException {
        createRepository("api/python");
        run("/usr/bin/python3 -m build --wheel --no-isolation --outdir . repository/api/python");
        run(PIP + "--target site weirlog-*-py3-none-any.whl");
        run(PIP + "--target from-git \"git+file://$PWD/repository#subdirectory=api/python\"");
        run("diff -r -x __pycache__ site/weirlog from-git/weirlog");
        run("diff -r -x __pycache__ site/weirlog repository/api/python/src/weirlog && rm -rf repository");
    }

    void installNode() throws InterruptedException {
        createRepository("api/node proto/src/main/proto");
        run("""
                git clone -q "file://$PWD/repository" clone
                ln -s "$ROOT/api/node/node_modules" clone/api/node/
                (cd clone/api/node && npm pack --offline --pack-destination ../../..)
                rm -rf repository clone
                """);
        // npm keeps those of the copied modules that the package depends on, and removes the others.
        run("""
                cp -a "$ROOT/api/node/node_modules" .
                echo '{}' >package.json
                npm install --offline --no-audit --no-fund ./weirlog-*.tgz
                test -f node_modules/weirlog/dist/index.d.ts
                test ! -e node_modules/typescript
                """);
    }

    /// Commits the working tree's files of these folders, so that uncommitted changes are tested too.
    private void createRepository(String folders) throws InterruptedException {
        run("git init -q repository; git -C \"$ROOT\" ls-files --cached --others --exclude-standard " + folders
                + " | tar -c -C \"$ROOT\" --ignore-failed-read -T - | tar -x -C repository");
        run(
                "cd repository; git add .; git -c user.name=test -c user.email=test@example.org commit -q --no-gpg-sign -m all");
    }

    List<String> run(String script) throws InterruptedException {
        try (var run = launch(script)) {
            return run.success(STEP_SECONDS);
        }
    }

    Run launch(String script) {
        var builder = new ProcessBuilder("sh", "-ec", script).directory(folder.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("ROOT", Repository.ROOT.toString());
        return Run.of(builder);
    }
}
