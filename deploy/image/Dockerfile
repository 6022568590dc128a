# Weirlog's image. From the repository's root:
#   docker build -f deploy/image/Dockerfile -t weirlog .
# deploy/image/build makes the same image without this file, without a container engine and without a network.
ARG BUILD_IMAGE=maven:3.9-eclipse-temurin-25

FROM ${BUILD_IMAGE} AS build
ARG SOURCE_DATE_EPOCH=0
WORKDIR /src
COPY . .
RUN SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH} deploy/image/rootfs /rootfs

FROM scratch
ARG VERSION=0.7.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Weirlog" \
      org.opencontainers.image.description="A partitioned, replicated, persistent log" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
COPY --from=build /rootfs/ /
COPY --from=build --chown=10001:10001 /rootfs/var/lib/weirlog /var/lib/weirlog
ENV PATH=/opt/weirlog/bin:/opt/weirlog/runtime/bin:/bin
ENV WEIRLOG_DATA_DIR=/var/lib/weirlog
ENV WEIRLOG_LOGGING_FORMAT=json
ENV IN_WEIRLOG_IMAGE=true
USER 10001:10001
WORKDIR /var/lib/weirlog
VOLUME /var/lib/weirlog
EXPOSE 7171 7172 7173 7180 9092
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 CMD ["weirlog", "probe"]
ENTRYPOINT ["weirlog"]
CMD ["server"]
