# The `netsplit` command line, for fuzzing on many machines (docs/tasks/fuzzing.md):
#
#   docker build --tag netsplit .
#   docker run --rm netsplit fuzz zab --seeds 1..1000

# Both stages use the same Debian release, since the program links its C library.
FROM rust:1.95-slim-trixie AS build
WORKDIR /src
COPY . .
# Leaves out the page, whose build needs the wasm target and trunk.
ENV NETSPLIT_SITE=none
RUN cargo build --profile dist --locked --package netsplit

# The Kubernetes Job needs a shell.
FROM debian:trixie-slim
COPY --from=build /src/target/dist/netsplit /usr/local/bin/netsplit
# Numeric, so that Kubernetes can verify `runAsNonRoot`.
USER 65532:65532
WORKDIR /tmp
ENTRYPOINT ["netsplit"]
CMD ["--help"]
