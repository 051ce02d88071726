# From the root of a checkout:  docker build -f deploy/image/Dockerfile -t millrace .
FROM docker.io/library/maven:3-eclipse-temurin-25 AS build
COPY . /source
WORKDIR /source
RUN mvn -B -q -Dquick -pl cli -am package && build/archive/assemble /archive

FROM scratch AS archive
COPY --from=build /archive /

FROM docker.io/library/debian:stable-slim
# For the health checks of compose files, many of which call nc, and the chart's preStop hook.
RUN apt-get update \
  && apt-get install -y --no-install-recommends netcat-openbsd \
  && rm -rf /var/lib/apt/lists/*
COPY --from=archive / /opt/millrace
COPY deploy/image /tmp/image
# The AOT cache is made here because it depends on the times of the jars in this image.
RUN /tmp/image/install / && rm -r /tmp/image && /opt/millrace/bin/millrace aot-cache

ENV MILLRACE_IMAGE=true
USER 1000:0
VOLUME /var/lib/kafka/data
EXPOSE 9092 9404
# No ENTRYPOINT: Testcontainers and set-up containers replace the command.
CMD ["/etc/kafka/docker/run"]
