package io.weirlog.deploy;

/// Tools that some tests need and that a machine may lack.
public enum Tool {
    PROMETHEUS("Prometheus (prometheus)", "command -v prometheus promtool"),
    PYTHON_GRPC("Python's gRPC (python3-grpcio)", "/usr/bin/python3 -c 'import grpc'"),
    PYTHON_PROTOC(
            "protoc with its Python plugin (protobuf-compiler-grpc, libprotobuf-dev)",
            "protoc --version && test -x /usr/bin/grpc_python_plugin"),
    PYTHON_BUILD(
            "Python's tools for packages (python3-build, python3-pip, python3-setuptools, python3-wheel)",
            "/usr/bin/python3 -c 'import setuptools, build, pip, wheel'"),
    PYTHON_WEB("gunicorn and aiohttp (gunicorn, python3-aiohttp)", "/usr/bin/python3 -c 'import gunicorn, aiohttp'"),
    PYTHON_TELEMETRY(
            "OpenTelemetry's SDK for Python (.ci/install)",
            "test -d .ci/target/python/lib/python3.11/site-packages/opentelemetry"),
    NODE_LIBRARY("the Node library (npm ci in api/node)", "command -v node && test -e api/node/dist/index.js"),
    GIT("git, and a checkout that it made", "git rev-parse HEAD"),
    NODE_GRPC(
            "@grpc/grpc-js (npm ci in api/examples/node)",
            "command -v node && test -e api/examples/node/node_modules/@grpc/grpc-js"),
    CPP_GRPC(
            "C++ with gRPC (g++, libgrpc++-dev, protobuf-compiler-grpc, pkg-config)",
            "pkg-config --exists grpc++ protobuf && command -v c++ protoc grpc_cpp_plugin"),
    GO_GRPC(
            "Go with gRPC (golang-go, protoc-gen-go, protoc-gen-go-grpc, golang-google-grpc-dev,"
                    + " golang-github-golang-protobuf-1-5-dev)",
            "command -v go && command -v protoc-gen-go-grpc && test -d /usr/share/gocode/src/google.golang.org/grpc"),
    RUBY_GRPC(
            "Ruby with gRPC (ruby, ruby-grpc, protobuf-compiler-grpc)",
            "ruby -e 'require \"grpc\"' && command -v grpc_ruby_plugin"),
    SEAWEEDFS("SeaweedFS (conda-forge: seaweedfs)", "command -v weed"),
    KCAT("kcat (kcat)", "command -v kcat"),
    NGINX("nginx (nginx-light)", "PATH=$PATH:/usr/sbin; command -v nginx"),
    HAPROXY("HAProxy (haproxy)", "PATH=$PATH:/usr/sbin; command -v haproxy"),
    CURL("curl (curl)", "command -v curl"),
    GRPCURL("grpcurl (conda-forge: grpcurl)", "command -v grpcurl"),
    KAFKA_JS("KafkaJS (npm ci in deploy/programs)", "command -v node && test -e deploy/programs/node_modules/kafkajs"),
    REGISTRY_JS(
            "the registry clients for Node (npm ci in deploy/programs/schemas)",
            "command -v node && test -e deploy/programs/schemas/node_modules/@confluentinc/schemaregistry"),
    REGISTRY_PYTHON(
            "Confluent's client for Python, with gRPC (.ci/install)",
            "cd .ci/target/confluent/lib/python3.13/site-packages && test -d confluent_kafka && test -d grpc"),
    KAFKA_JARS(
            "Kafka Streams, Kafka Connect and older Java clients (./check, which lays them out in"
                    + " deploy/programs/target)",
            "ls deploy/programs/target/lib/connect-runtime-*.jar deploy/programs/target/older/kafka-clients-3.*.jar"),
    KAFKA_PYTHON("kafka-python (python3-kafka)", "/usr/bin/python3 -c 'import kafka'"),
    FLINK("Flink (deploy/programs/fetch)", "test -d deploy/programs/target/flink"),
    SPRING_KAFKA("Spring Kafka (deploy/programs/fetch)", "test -d deploy/programs/target/spring"),
    SPRING_WEB("Spring Boot's web server (deploy/programs/fetch)", "test -d deploy/programs/target/web"),
    MIRROR_MAKER("MirrorMaker and Kafka's broker (deploy/programs/fetch)", "test -d deploy/programs/target/mirror"),
    BROWSER(
            "Chromium and Playwright (chromium, and npm ci in deploy/console)",
            "command -v node chromium && test -e deploy/console/node_modules/playwright-core"),
    BUF("Buf (npm ci in proto)", "proto/node_modules/.bin/buf --version"),
    PODMAN(
            "podman with iptables, and the right to make containers (root)",
            "PATH=$PATH:/usr/sbin:/sbin; command -v podman && command -v iptables && test -w /etc"),
    HELM_4("Helm 4 (.ci/install)", "test -x .ci/target/helm/bin/helm"),
    KUBERNETES(
            "a Kubernetes node (root, cgroup v1 and deploy/kubernetes/tools), or CHART_TEST_KUBECONFIG",
            "test -n \"$CHART_TEST_KUBECONFIG$CHART_TEST_NODE\""
                    + " || { test -e .ci/target/kubernetes/complete && deploy/kubernetes/usable; }"),
    RELEASED_VERSION(
            "git and the history of this repository",
            "git cat-file -e " + Released.V0_1_0.commit() + " && git cat-file -e " + Released.LATEST.commit()),
    SYSTEMD_ANALYZE("systemd-analyze (systemd)", "command -v systemd-analyze"),
    SYSTEMD(
            "systemd, and the right to run it in namespaces and a cgroup (root, cgroup v2, iproute2 and procps)",
            "test -x /lib/systemd/systemd && command -v pgrep && command -v ip"
                    + " && test -w \"$(findmnt -n -t cgroup2 -o TARGET | head -n 1)/cgroup.procs\""
                    + " && unshare --net --mount --pid --cgroup --fork --mount-proc true"),
    MOUNTS("the right to mount (root, and unshare)", "unshare --mount true"),
    LOOP_DEVICES(
            "loop devices, and the right to mount and freeze them (root, util-linux, e2fsprogs and perl)",
            "PATH=$PATH:/usr/sbin:/sbin; d=$(mktemp -d) || exit 1; mkdir $d/m && truncate -s 8M $d/i && mkfs.ext4 -q $d/i"
                    + " && command -v fsfreeze && command -v perl && command -v setsid && unshare --mount --propagation private mount -o loop $d/i $d/m;"
                    + " works=$?; rm -r $d; exit $works"),
    FAKETIME("libfaketime (libfaketime)", "ls /usr/lib/*/faketime/libfaketimeMT.so.1"),
    NFTABLES("nft and ss (nftables, iproute2)", "PATH=$PATH:/usr/sbin:/sbin; command -v nft && command -v ss"),
    NETWORK_NAMESPACES(
            "the right to make network namespaces (root, and iproute2)",
            "n=wlp$$; ip link add $n type bridge || exit 1; ip netns add $n; works=$?; ip netns del $n; ip link del"
                    + " $n; exit $works");

    /// What a user would install.
    public final String description;

    /// Succeeds where the tool can be used; run by a shell in the root of the checkout.
    public final String probe;

    Tool(String description, String probe) {
        this.description = description;
        this.probe = probe;
    }

    public boolean isUsable() {
        try (var run = Run.shell(probe, Repository.ROOT)) {
            return run.exitCode() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while it looked for " + description, e);
        }
    }

    /// Whether it can be installed. A container may have no loop devices or cgroups, whatever is installed in it.
    boolean isInstallable() {
        return this != LOOP_DEVICES && this != SYSTEMD && this != KUBERNETES;
    }
}
