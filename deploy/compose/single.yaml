# One node. Clients use localhost:9092 on the host, and millrace:9092 in other containers.
services:
  millrace:
    image: millrace
    build:
      context: ../..
      dockerfile: deploy/image/Dockerfile
    ports:
      - "127.0.0.1:9092:9092"
      - "127.0.0.1:9404:9404"
    volumes:
      - data:/var/lib/kafka/data
    read_only: true
    healthcheck:
      test: ["CMD", "kafka-broker-api-versions", "--bootstrap-server", "localhost:9092"]
      interval: 10s
      start_period: 30s

volumes:
  data:
