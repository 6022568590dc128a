package io.weirlog.server.grpc.admin;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ProblemException;
import java.util.List;
import java.util.Optional;

/// Translates the numbers by which requests and responses name brokers.
public final class Brokers {
    private Brokers() {}

    /// @throws ProblemException if no such broker is registered
    public static BrokerImage require(MetadataImage image, int number) {
        var broker = number < 0 ? Optional.<BrokerImage>empty() : image.broker(new BrokerId(number));
        return broker.orElseThrow(() -> new ProblemException(ServerProblems.unknownBroker(number)));
    }

    static List<Integer> numbers(List<BrokerId> brokers) {
        return brokers.stream().map(BrokerId::value).toList();
    }
}
