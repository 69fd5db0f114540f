# SPDX-License-Identifier: Apache-2.0
# Builds Holdfast from its source tree, which is the build context. The targets are image, demo and tests.
# docs/operate/containers.md describes them. tools/package copies its files out of the stage package.
# Docker's old builder must be able to read this file.
ARG BASE=docker.io/library/debian:13-slim

FROM $BASE AS tools
WORKDIR /src
COPY tools/setup tools/
RUN tools/setup --package

FROM tools AS package
ARG CFLAGS=-O2
ARG HOLDFAST_MAINTAINER
ARG PACKAGE_OPTIONS
COPY . .
RUN rm -rf build && tools/package $PACKAGE_OPTIONS && dpkg-deb --raw-extract build/packages/*.deb /package

FROM $BASE AS system
COPY --from=package /package/DEBIAN/control /tmp/
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get satisfy -y --no-install-recommends \
        "$(sed -n 's/^Depends: //p' /tmp/control)" curl && \
    apt-get clean && rm -r /tmp/control /var/lib/apt/lists/* && \
    find / -xdev -type f -perm /6000 -exec chmod a-s {} +

# tools/image runs only this stage, and brings its own `package` and `system`.
FROM system AS image
COPY --from=package /package/ /
COPY --from=package /src/tools/packaging/containers/holdfast-container /usr/bin/
# This adds what an installation would: the user, and the entry that scanners read. The Helm chart
# names the same user. A new volume takes the owner and the mode of its mount point.
RUN echo 'holdfast:x:7400:7400::/var/lib/holdfast:/usr/sbin/nologin' >>/etc/passwd && \
    echo 'holdfast:x:7400:' >>/etc/group && chmod 0755 /usr/bin/holdfast-container && \
    echo 'Status: install ok installed' | cat /DEBIAN/control - >>/var/lib/dpkg/status && rm -r /DEBIAN && \
    install -d -m 0700 -o 7400 -g 7400 /var/lib/holdfast /mnt/nodes /mnt/edges /mnt/operator /mnt/backups
LABEL org.opencontainers.image.title=Holdfast org.opencontainers.image.licenses=Apache-2.0 \
    org.opencontainers.image.description="A hard ceiling on the spend for language models"
ENV PATH=/usr/local/bin:/usr/bin:/bin LANG=C.UTF-8 HOLDFAST_CTL_CONF=/var/lib/holdfast
USER 7400:7400
WORKDIR /var/lib/holdfast
VOLUME /var/lib/holdfast
EXPOSE 7406 7480
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["holdfast-container", "serves"]
ENTRYPOINT ["holdfastctl", "setup", "--yes", "--run", "--container", "--dir", "/var/lib/holdfast"]

FROM image AS demo
COPY --chown=7400:7400 tools/quickstart /demo/tools/
COPY --chown=7400:7400 tools/demo /demo/tools/demo/
COPY --from=package /src/build/package/bin/holdfast-demo-clock.so /usr/bin/
WORKDIR /demo
ENV HOLDFAST_DEMO_PREFIX=/usr
STOPSIGNAL SIGKILL
HEALTHCHECK NONE
ENTRYPOINT ["sh", "-c"]
CMD ["tools/quickstart && sleep 3600"]

FROM tools AS tests
RUN tools/setup --tests
COPY . .

# The last stage is the default target.
FROM image
