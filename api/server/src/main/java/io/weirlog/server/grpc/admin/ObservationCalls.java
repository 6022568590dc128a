package io.weirlog.server.grpc.admin;

import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.Observed;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.v1.ListClientsRequest;
import io.weirlog.v1.ListClientsResponse;
import io.weirlog.v1.ListDirectoriesResponse;
import java.util.List;

/// Answers what only the brokers themselves know of their disks and clients.
final class ObservationCalls {
    private final TopicLookup topics;
    private final BrokerObservations brokers;

    ObservationCalls(TopicLookup topics, BrokerObservations brokers) {
        this.topics = topics;
        this.brokers = brokers;
    }

    static List<Integer> numbers(List<BrokerId> ids) {
        return ids.stream().map(BrokerId::value).toList();
    }

    void listDirectories(StreamObserver<ListDirectoriesResponse> response) {
        MetadataRequests.answerWhen(
                brokers.askAll(topics.image(), Observed.OBSERVED_DIRECTORIES), response, answers -> {
                    var answer = ListDirectoriesResponse.newBuilder().addAllSilentBrokers(numbers(answers.silent()));
                    answers.given()
                            .forEach((broker, given) -> given.getDirectoriesList()
                                    .forEach(directory -> answer.addDirectories(
                                            directory.toBuilder().setBrokerId(broker.value()))));
                    MetadataRequests.answer(response, answer.build());
                });
    }

    void listClients(ListClientsRequest request, StreamObserver<ListClientsResponse> response) {
        var image = topics.image();
        if (request.hasBrokerId()
                && image.brokers().stream().noneMatch(broker -> broker.id().value() == request.getBrokerId())) {
            MetadataRequests.fail(response, ServerProblems.unknownBroker(request.getBrokerId()));
            return;
        }
        MetadataRequests.answerWhen(
                request.hasBrokerId()
                        ? brokers.ask(
                                image, Observed.OBSERVED_CLIENTS, broker -> broker.value() == request.getBrokerId())
                        : brokers.askAll(image, Observed.OBSERVED_CLIENTS),
                response,
                answers -> {
                    var answer = ListClientsResponse.newBuilder().addAllSilentBrokers(numbers(answers.silent()));
                    answers.given()
                            .forEach((broker, given) -> given.getClientsList()
                                    .forEach(client ->
                                            answer.addClients(client.toBuilder().setBrokerId(broker.value()))));
                    MetadataRequests.answer(response, answer.build());
                });
    }
}
