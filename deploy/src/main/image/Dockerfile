# SPDX-License-Identifier: Apache-2.0
# An image of Muster on top of a base image. Run "docker build -t muster:VERSION ." in the folder of the distribution.
# See docs/operating/install.md#containers.

# Any image with Java 25 or newer, bash and setsid.
ARG BASE=eclipse-temurin:25-jre
FROM $BASE

COPY bin /opt/muster/bin
COPY lib /opt/muster/lib
COPY conf /opt/muster/conf
COPY LICENSE NOTICE sbom.json /opt/muster/
# The modes of the copied files depend on the umask with which the distribution was unpacked.
RUN chmod -R go+rX,go-w /opt/muster \
  && ln -s /opt/muster/bin/muster /usr/bin/muster \
  && echo 'muster:x:10001:10001::/var/lib/muster:/bin/sh' >>/etc/passwd \
  && echo 'muster:x:10001:' >>/etc/group \
  && mkdir -p /var/lib/muster \
  && chown 0:10001 /var/lib/muster \
  && chmod 2770 /var/lib/muster

LABEL org.opencontainers.image.title=Muster org.opencontainers.image.licenses=Apache-2.0
ENV LANG=C.UTF-8 MUSTER_HEAP=50% MUSTER_DATA=/var/lib/muster
USER 10001:10001
WORKDIR /
VOLUME /var/lib/muster
EXPOSE 7440 7441 7442
STOPSIGNAL SIGTERM
ENTRYPOINT ["/opt/muster/bin/muster"]
CMD ["server"]
