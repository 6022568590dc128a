import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Copies jars to `BUNDLE/lib` without compression, unused parts and native libraries:
/// `java Repack.java JARS BUNDLE KIND`. The native libraries whose paths contain the pattern `KIND` go to
/// `BUNDLE/native`.
///
/// The tarball and the image compress such jars by a third better, because they compress them as a whole.
final class Repack {
    private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|dylib|jnilib|a)");

    /// Nothing loads these parts of the libraries: the messages of Google's other APIs, two services of gRPC that nodes
    /// do not offer, Netty's codecs for other protocols in Ratis, and the sources of messages and scripts.
    private static final Pattern UNUSED = Pattern.compile(String.join("|",
            "com/google/(api|apps|cloud|geo|logging|longrunning|shopping|type)/.*",
            "io/grpc/(channelz|binarylog)/.*",
            "org/apache/ratis/thirdparty/io/netty/handler/codec/(rtsp|spdy)/.*",
            "(google|grpc)/.*\\.proto",
            "META-INF/resources/webjars/.*\\.(map|ts)"));

    private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    public static void main(String[] arguments) throws IOException {
        try (var jars = Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
            for (var jar : jars) {
                repack(jar, Path.of(arguments[1]), Pattern.compile(arguments[2]));
            }
        }
    }

    private static void repack(Path jar, Path bundle, Pattern kind) throws IOException {
        var target = bundle.resolve("lib").resolve(jar.getFileName());
        try (var in = new ZipFile(jar.toFile());
                var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
            for (var entry : Collections.list(in.entries())) {
                var path = entry.getName();
                if (UNUSED.matcher(path).matches()) {
                    continue;
                }
                try (var content = in.getInputStream(entry)) {
                    if (!NATIVE.matcher(path).matches()) {
                        out.putNextEntry(stored(entry));
                        content.transferTo(out);
                    } else if (path.endsWith(".so") && kind.matcher(path).find()) {
                        Files.write(bundle.resolve("native").resolve(libraryName(path)), content.readAllBytes());
                    }
                }
            }
        }
    }

    private static ZipEntry stored(ZipEntry original) {
        var entry = new ZipEntry(original.getName());
        entry.setMethod(ZipEntry.STORED);
        entry.setSize(original.getSize());
        entry.setCrc(original.getCrc());
        entry.setTimeLocal(TIME);
        return entry;
    }

    private static String libraryName(String path) {
        var name = path.substring(path.lastIndexOf('/') + 1);
        return name.startsWith("libzstd-jni-") ? "libzstd-jni.so" : name;
    }
}
