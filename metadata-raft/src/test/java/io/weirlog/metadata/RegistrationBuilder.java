package io.weirlog.metadata;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// Builds the command that registers a broker, so that a test names only the fields that matter to it.
public final class RegistrationBuilder {
    private final BrokerId broker;
    private final UUID incarnation;
    private RequestId requestId = Commands.request();
    private Optional<String> rack = Optional.empty();
    private Map<String, Endpoint> endpoints = Map.of("client", new Endpoint("host", 7171));
    private boolean fenced;
    private Optional<BrokerEpoch> cleanlyStopped = Optional.empty();
    private List<UUID> directories = List.of();
    private FeatureRange features = FeatureRange.SUPPORTED;
    private Optional<UUID> bootId = Optional.empty();
    private Map<UUID, Long> generations = Map.of();
    private OptionalLong metadataIndex = OptionalLong.empty();

    private RegistrationBuilder(BrokerId broker, UUID incarnation) {
        this.broker = broker;
        this.incarnation = incarnation;
    }

    public static RegistrationBuilder registration(int broker, UUID incarnation) {
        return new RegistrationBuilder(new BrokerId(broker), incarnation);
    }

    public RegistrationBuilder requestId(RequestId value) {
        requestId = value;
        return this;
    }

    public RegistrationBuilder rack(Optional<String> value) {
        rack = value;
        return this;
    }

    public RegistrationBuilder endpoints(Map<String, Endpoint> value) {
        endpoints = value;
        return this;
    }

    public RegistrationBuilder fenced(boolean value) {
        fenced = value;
        return this;
    }

    public RegistrationBuilder cleanlyStopped(Optional<BrokerEpoch> value) {
        cleanlyStopped = value;
        return this;
    }

    public RegistrationBuilder directories(List<UUID> value) {
        directories = value;
        return this;
    }

    public RegistrationBuilder features(FeatureRange value) {
        features = value;
        return this;
    }

    public RegistrationBuilder bootId(Optional<UUID> value) {
        bootId = value;
        return this;
    }

    public RegistrationBuilder generations(Map<UUID, Long> value) {
        generations = value;
        return this;
    }

    public RegistrationBuilder metadataIndex(OptionalLong value) {
        metadataIndex = value;
        return this;
    }

    public MetadataCommand.RegisterBroker build() {
        return new MetadataCommand.RegisterBroker(
                requestId,
                broker,
                incarnation,
                rack,
                endpoints,
                fenced,
                cleanlyStopped,
                directories,
                features,
                bootId,
                generations,
                metadataIndex);
    }
}
