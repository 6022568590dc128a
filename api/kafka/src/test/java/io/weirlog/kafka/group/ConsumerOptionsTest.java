package io.weirlog.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.coordinator.group.KafkaMember;
import io.weirlog.server.request.ClientIdentity;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumerOptionsTest {
    @ParameterizedTest
    @CsvSource({",true", "uniform,false"})
    void aMemberWithoutAnAssignorAbstains(@Nullable String assignor, boolean abstains) {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setSubscribedTopicNames(List.of("orders"))
                .setServerAssignor(assignor);
        var options = ConsumerOptions.first(request, ClientIdentity.at("kafka", Optional.empty()));
        assertEquals(abstains, options.kafka().filter(KafkaMember::abstains).isPresent());
    }
}
