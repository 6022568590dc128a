package io.weirlog.server.grpc.produce;

import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.ProducerIds;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.InitProducerRequest;
import io.weirlog.v1.InitProducerResponse;
import io.weirlog.v1.Problem;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Serves InitProducer, which assigns producer ids and epochs.
///
/// The next epoch of an id is the epoch in the request plus one. It is not stored, so a retry gets the same answer.
final class ProducerInits {
    private final ProducerIds ids;

    ProducerInits(ProducerIds ids) {
        this.ids = ids;
    }

    CompletableFuture<InitProducerResponse> init(InitProducerRequest request) {
        validate(request);
        if (request.hasProducerId() && request.getProducerEpoch() < Short.MAX_VALUE) {
            return CompletableFuture.completedFuture(response(request.getProducerId(), request.getProducerEpoch() + 1));
        }
        return ids.nextFor(RequestOrigin.current().client()).handle((id, failure) -> {
            if (failure != null) {
                var cause = Objects.requireNonNullElse(failure.getCause(), failure);
                throw new ProblemException(noIds(String.valueOf(cause.getMessage())));
            }
            return response(id, 0);
        });
    }

    private static void validate(InitProducerRequest request) {
        var epoch = request.getProducerEpoch();
        var id = request.getProducerId();

        if (request.hasProducerId() != request.hasProducerEpoch()) {
            throw ProblemException.invalid(
                    "`producer_id` and `producer_epoch` belong together: give both for the next epoch of an id, or"
                            + " neither for a new id");
        } else if (id < 0 || id >= MetadataLimits.PRODUCER_IDS_END) {
            throw ProblemException.invalid("`producer_id` " + id + " was not issued by InitProducer");
        } else if (epoch < 0 || epoch > Short.MAX_VALUE) {
            throw ProblemException.invalid(
                    "`producer_epoch` must be between 0 and " + Short.MAX_VALUE + ", not " + epoch);
        }
    }

    private static InitProducerResponse response(long id, int epoch) {
        return InitProducerResponse.newBuilder()
                .setProducerId(id)
                .setProducerEpoch(epoch)
                .build();
    }

    private static Problem noIds(String why) {
        return ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                "no producer id is available right now (" + why + "): try again");
    }
}
