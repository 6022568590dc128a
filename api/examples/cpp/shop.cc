// A producer and a worker. gRPC repeats their failed calls. docs/guides/languages.md explains them.
#include <grpcpp/grpcpp.h>

#include <fstream>
#include <iostream>
#include <random>

#include "weirlog/v1/queue.grpc.pb.h"
#include "weirlog/v1/transactions.grpc.pb.h"

namespace v1 = weirlog::v1;

[[noreturn]] static void fail(const std::string& message) {
    std::cerr << message << "\n";
    std::exit(1);
}

static std::string variable(const char* name) { return std::getenv(name) ? std::getenv(name) : ""; }

static std::string read_file(const std::string& path) {
    std::ifstream file(path);
    if (!file) fail("cannot read " + path);
    return {std::istreambuf_iterator<char>(file), {}};
}

static std::shared_ptr<grpc::Channel> connect() {
    grpc::ChannelArguments options;
    options.SetServiceConfigJSON(read_file("service_config.json"));
    options.SetInt(GRPC_ARG_PER_RPC_RETRY_BUFFER_SIZE, 9 << 20);
    options.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, 15'000);
    options.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, 5'000);
    auto ca = variable("WEIRLOG_TLS_CA");
    auto tls = ca.empty() ? grpc::InsecureChannelCredentials() : grpc::SslCredentials({read_file(ca), "", ""});
    return grpc::CreateCustomChannel(variable("WEIRLOG_TARGET"), tls, options);
}

// Sends a request under a new id, and ends the program if gRPC gives up.
template <class Stub, class Request, class Response>
static Response call(Stub& stub, grpc::Status (Stub::*method)(grpc::ClientContext*, const Request&, Response*),
                     Request request) {
    std::random_device random;
    while (request.request_id().size() < 16) request.mutable_request_id()->push_back(static_cast<char>(random()));
    grpc::ClientContext context;
    if (auto token = variable("WEIRLOG_TOKEN"); !token.empty()) context.AddMetadata("authorization", "Bearer " + token);
    Response response;
    auto status = (stub.*method)(&context, request, &response);
    if (!status.ok()) fail("code " + std::to_string(status.error_code()) + ": " + status.error_message());
    return response;
}

// Stores each line of its input once. The first word is the key.
static void produce(const std::string& topic) {
    v1::TransactionService::Stub stub(connect());
    for (std::string line; std::getline(std::cin, line);) {
        v1::WriteRequest request;
        request.add_records()->set_topic(topic);
        auto* record = request.mutable_records(0)->add_records();
        auto space = line.find(' ');
        record->set_key(line.substr(0, space));
        record->set_value(space == line.npos ? "" : line.substr(space + 1));
        call(stub, &v1::TransactionService::Stub::Write, request);
        std::cout << "stored " << record->key() << " " << record->value() << std::endl;
    }
}

// Prints the jobs of a queue. Each call settles the jobs of the call before.
static void work(const std::string& queue) {
    v1::QueueService::Stub stub(connect());
    v1::TakeRequest request;
    request.set_queue(queue);
    request.set_max_jobs(10);
    while (true) {
        auto response = call(stub, &v1::QueueService::Stub::Take, request);
        request.clear_done();
        for (const auto& job : response.jobs()) {
            std::cout << "did " << job.record().key() << " " << job.record().value() << std::endl;
            request.add_done(job.receipt());
        }
    }
}

int main(int count, char** words) {
    std::string program = count == 3 ? words[1] : "";
    if (program != "produce" && program != "work") fail("usage: shop produce TOPIC | shop work QUEUE");
    (program == "produce" ? produce : work)(words[2]);
}
