package io.weirlog.server.grpc.admin;

import io.weirlog.internal.v1.ObserveBrokerRequest;
import io.weirlog.internal.v1.Observed;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.v1.ListClientsRequest;
import io.weirlog.v1.ListClientsResponse;
import io.weirlog.v1.ListDirectoriesResponse;
import java.util.concurrent.CompletableFuture;

/// Serves the calls about disks and connected clients, which only each broker itself knows.
final class ObservationCalls {
    private final TopicLookup topics;
    private final BrokerObservations brokers;

    ObservationCalls(TopicLookup topics, BrokerObservations brokers) {
        this.topics = topics;
        this.brokers = brokers;
    }

    CompletableFuture<ListDirectoriesResponse> listDirectories() {
        return brokers.askAll(topics.image(), Observed.OBSERVED_DIRECTORIES).thenApply(answers -> {
            var answer = ListDirectoriesResponse.newBuilder().addAllSilentBrokers(Brokers.numbers(answers.silent()));
            answers.given()
                    .forEach((broker, given) -> given.getDirectoriesList()
                            .forEach(directory ->
                                    answer.addDirectories(directory.toBuilder().setBrokerId(broker.value()))));
            return answer.build();
        });
    }

    CompletableFuture<ListClientsResponse> listClients(ListClientsRequest request) {
        var image = topics.image();
        var search = ObserveBrokerRequest.newBuilder()
                .setObserved(Observed.OBSERVED_CLIENTS)
                .setClientContains(request.getContains())
                .build();
        var asked = request.hasBrokerId()
                ? brokers.ask(
                        image,
                        search,
                        Brokers.require(image, request.getBrokerId()).id()::equals)
                : request.getContains().isEmpty()
                        ? brokers.askAll(image, Observed.OBSERVED_CLIENTS)
                        : brokers.ask(image, search, _ -> true);
        return asked.thenApply(answers -> {
            var answer = ListClientsResponse.newBuilder().addAllSilentBrokers(Brokers.numbers(answers.silent()));
            answers.given()
                    .forEach((broker, given) -> given.getClientsList()
                            .forEach(client ->
                                    answer.addClients(client.toBuilder().setBrokerId(broker.value()))));
            return answer.build();
        });
    }
}
