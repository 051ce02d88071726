# Three nodes. Clients use localhost:19092,localhost:29092,localhost:39092 on the host, and
# node-1:9092,node-2:9092,node-3:9092 in other containers.
x-node: &node
  image: millrace
  read_only: true
  stop_grace_period: 1m
  healthcheck:
    test: ["CMD", "kafka-broker-api-versions", "--bootstrap-server", "localhost:9092"]
    interval: 10s
    start_period: 30s

x-settings: &settings
  MILLRACE_HEAP: 1g
  MILLRACE_CONTROLLER_QUORUM_VOTERS: 1@node-1:9093,2@node-2:9093,3@node-3:9093
  MILLRACE_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE: "true"
  MILLRACE_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093,HOST://:9094
  MILLRACE_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT
  MILLRACE_DEFAULT_REPLICATION_FACTOR: "3"
  MILLRACE_MIN_INSYNC_REPLICAS: "2"

services:
  node-1:
    <<: *node
    build:
      context: ../..
      dockerfile: deploy/image/Dockerfile
    ports:
      - "127.0.0.1:19092:9094"
    volumes:
      - data-1:/var/lib/kafka/data
    environment:
      <<: *settings
      MILLRACE_NODE_ID: "1"
      MILLRACE_ADVERTISED_LISTENERS: PLAINTEXT://node-1:9092,HOST://localhost:19092

  node-2:
    <<: *node
    pull_policy: never
    ports:
      - "127.0.0.1:29092:9094"
    volumes:
      - data-2:/var/lib/kafka/data
    environment:
      <<: *settings
      MILLRACE_NODE_ID: "2"
      MILLRACE_ADVERTISED_LISTENERS: PLAINTEXT://node-2:9092,HOST://localhost:29092

  node-3:
    <<: *node
    pull_policy: never
    ports:
      - "127.0.0.1:39092:9094"
    volumes:
      - data-3:/var/lib/kafka/data
    environment:
      <<: *settings
      MILLRACE_NODE_ID: "3"
      MILLRACE_ADVERTISED_LISTENERS: PLAINTEXT://node-3:9092,HOST://localhost:39092

volumes:
  data-1:
  data-2:
  data-3:
