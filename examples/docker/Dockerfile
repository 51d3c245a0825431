# An image on a base of your choice, instead of the one that ./rondo dist makes. It is built from the archive:
# docker build -t rondo:0.1.0-SNAPSHOT -f examples/docker/Dockerfile target/dist
FROM eclipse-temurin:25-jre
ADD rondo-*.tar.gz /opt/
# The launcher archives the classes that a start needs, so that containers start faster.
RUN mv /opt/rondo-* /opt/rondo \
    && /opt/rondo/rondo --version \
    && install -d -o 10001 -g 10001 /data
USER 10001:10001
VOLUME /data
# A node without --dir keeps its data in the working folder.
WORKDIR /data
EXPOSE 6379 16379 16479
ENTRYPOINT ["/opt/rondo/rondo"]
CMD ["server", "--dir", "/data"]
