# Three nodes, Prometheus and Grafana: docker compose -f deploy/compose/compose.yaml up -d
#
# The image must be there before: deploy/image/build, then `docker load -i` what it names. From this machine the nodes are
# 127.0.0.1:7171, :7271 and :7371; any of them is enough. Prometheus is at http://127.0.0.1:9090, Grafana at
# http://127.0.0.1:3000, without a password. All ports are bound to this machine alone.
#
# Kafka's clients on this machine use bootstrap.servers=127.0.0.1:9092,127.0.0.1:9192,127.0.0.1:9292, those in containers
# of the same network (weirlog_default) node-1:9092,node-2:9092,node-3:9092.
name: weirlog

x-node: &node
  image: ${WEIRLOG_IMAGE:-weirlog:0.7.0}
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  ulimits:
    nofile: 131072
  # Longer than shutdown.grace.
  stop_grace_period: 60s
  healthcheck:
    test: [CMD, weirlog, probe]
    interval: 10s
    timeout: 5s
    start_period: 60s
    retries: 3

x-environment: &environment
  # No logins: only this machine and the containers of this network reach the nodes.
  WEIRLOG_AUTH_MODE: "off"
  WEIRLOG_CLUSTER_ID: compose
  WEIRLOG_CONTROLLER_QUORUM: 1@node-1,2@node-2,3@node-3
  # Kafka's clients go to the addresses that they are told: the names of the nodes do for other containers, and those who
  # come by the ports of this machine need another port, which tells them of these.
  WEIRLOG_KAFKA_PORT: "9092"
  WEIRLOG_KAFKA_EXTERNAL_PORT: "9094"
  WEIRLOG_KAFKA_EXTERNAL_ADVERTISED_HOST: 127.0.0.1

services:
  node-1:
    <<: *node
    hostname: node-1
    environment:
      <<: *environment
      WEIRLOG_NODE_ID: "1"
      WEIRLOG_CLIENT_ADVERTISED_HOST: node-1
      WEIRLOG_KAFKA_EXTERNAL_ADVERTISED_PORT: "9092"
    ports: ["127.0.0.1:7171:7171", "127.0.0.1:9092:9094"]
    volumes: ["node-1:/var/lib/weirlog"]

  node-2:
    <<: *node
    hostname: node-2
    environment:
      <<: *environment
      WEIRLOG_NODE_ID: "2"
      WEIRLOG_CLIENT_ADVERTISED_HOST: node-2
      WEIRLOG_KAFKA_EXTERNAL_ADVERTISED_PORT: "9192"
    ports: ["127.0.0.1:7271:7171", "127.0.0.1:9192:9094"]
    volumes: ["node-2:/var/lib/weirlog"]

  node-3:
    <<: *node
    hostname: node-3
    environment:
      <<: *environment
      WEIRLOG_NODE_ID: "3"
      WEIRLOG_CLIENT_ADVERTISED_HOST: node-3
      WEIRLOG_KAFKA_EXTERNAL_ADVERTISED_PORT: "9292"
    ports: ["127.0.0.1:7371:7171", "127.0.0.1:9292:9094"]
    volumes: ["node-3:/var/lib/weirlog"]

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../alerts:/etc/prometheus/alerts:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.1
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Admin
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/weirlog-cluster.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana/provisioning:/etc/grafana/provisioning:ro
      - ../dashboards:/var/lib/grafana/dashboards:ro
    depends_on: [prometheus]

volumes:
  node-1: {}
  node-2: {}
  node-3: {}
  prometheus: {}
