package io.weirlog.mirror.rights;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.codec.AccessCodec;
import io.weirlog.mirror.site.Site;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ExportAccessRequest;
import java.util.concurrent.TimeUnit;

/// The logins and rights of one cluster at one moment.
///
/// @param withLogins false if the mirror may not read the passwords and tokens, which the image then lacks
/// @param version differs after each change
record AccessView(AccessImage image, boolean withLogins, String version) {
    static final AccessView NONE = new AccessView(AccessImage.EMPTY, false, "");

    /// Enough for the tens of megabytes that the limits of the metadata allow.
    private static final long EXPORT_SECONDS_MAX = 60;

    /// Returns the cluster's newest state, which is this object if nothing has changed. It blocks.
    AccessView refreshed(Site site) {
        var request = ExportAccessRequest.newBuilder()
                .setKnownVersion(version)
                .setMinMetadataIndex(site.newestIndex())
                .build();
        return site.retry(() -> {
            var pieces = ClientCalls.blockingServerStreamingCall(
                    site.services(),
                    AccessServiceGrpc.getExportAccessMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(EXPORT_SECONDS_MAX, TimeUnit.SECONDS),
                    request);
            var view = this;
            var read = AccessImage.EMPTY;
            while (pieces.hasNext()) {
                var piece = pieces.next();
                for (var entry : piece.getEntriesList()) {
                    read = read.evolve(AccessCodec.event(entry));
                }
                view = new AccessView(read, piece.getWithLogins(), piece.getVersion());
            }
            return view;
        });
    }
}
