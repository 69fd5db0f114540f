# SPDX-License-Identifier: Apache-2.0
# `docker compose up --build` runs the demo of tools/quickstart. The folder compose has a real cluster.
name: holdfast-demo
services:
  demo:
    build: {context: ../../.., dockerfile: tools/packaging/containers/Dockerfile, target: demo}
    container_name: holdfast-demo
    ports: ["127.0.0.1:7406:7406", "127.0.0.1:7480:7480"]
