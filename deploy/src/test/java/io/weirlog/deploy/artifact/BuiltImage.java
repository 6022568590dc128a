package io.weirlog.deploy.artifact;

import com.google.gson.JsonObject;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.nio.file.Files;
import java.nio.file.Path;

/// The image as `deploy/image/build` makes it.
public final class BuiltImage {
    /// What it is called once it is loaded.
    public static final String NAME = "weirlog:" + Settings.version();

    public final Path archive;
    final String said;

    private BuiltImage(Path archive, String said) {
        this.archive = archive;
        this.said = said;
    }

    /// The image where `deploy/image/build` puts it by itself. It is made once for all tests of a build.
    public static BuiltImage get() throws InterruptedException {
        var archive = Repository.ROOT.resolve("deploy/target/image/weirlog-" + Settings.version() + ".oci.tar");
        var said = Bundle.makeOnce("image", () -> Bundle.script("deploy/image/build", archive));
        return new BuiltImage(archive, said.getLast());
    }

    /// Returns the image of a release, which that release's own script makes once.
    public static Path archiveOf(Released released) throws InterruptedException {
        var files = released.files();
        var archive = files.resolve("deploy/target/image/weirlog-" + released.version() + ".oci.tar");
        if (!Files.exists(archive)) {
            try (var build = Run.of(
                    new ProcessBuilder(files.resolve("deploy/image/build").toString()))) {
                build.success(2 * Bundle.BUILD_SECONDS);
            }
        }
        return archive;
    }

    /// Unpacks the archive.
    Path layout(Path folder) throws InterruptedException {
        try (var tar = Run.of(new ProcessBuilder("tar", "-xf", archive.toString(), "-C", folder.toString()))) {
            tar.success();
        }
        return folder;
    }

    static JsonObject blob(Path layout, String digest) {
        return Documents.json(blobFile(layout, digest));
    }

    static Path blobFile(Path layout, String digest) {
        return layout.resolve("blobs").resolve(digest.replace(':', '/'));
    }
}
