import { CONTAINER_DEFINITION_FUNCTIONS } from "../../../src/shell/functions/container-definition.ts";
import { CONTAINER_FUNCTIONS, CONTAINER_REPLACE_FUNCTIONS } from "../../../src/shell/functions/containers.ts";

/** Flag sets for `docker create` that together cover the common options. Text after IMAGE goes after the image name. */
const SHAPES = [
  "",
  `-e MODE=b -e 'Q=a "b" $c \\d' -e BUILD --label x=y --label vendor=mine -w /srv -u 1000:1000 --stop-signal INT --stop-timeout 5 -h web \\
    --domainname example.org --init -ti --health-cmd 'exit 0' --restart on-failure:4 --ulimit nofile=100:200 --cap-add NET_ADMIN --cap-drop CHOWN \\
    --device /dev/null:/dev/x --group-add 5 --security-opt no-new-privileges --sysctl net.core.somaxconn=99 --log-driver none --shm-size 5m \\
    --mount type=volume,target=/m --mount type=bind,source=/etc,target=/e --mount type=tmpfs,target=/data --volumes-from helper --read-only \\
    --tmpfs /tmp`,
  "--health-interval 7s --network none IMAGE 'echo own'",
  "--entrypoint /bin/cat --no-healthcheck --network host --uts host --pid host --ipc host",
  "--entrypoint '' --network container:helper IMAGE sh -c true",
  `--network front --network-alias web --ip 172.30.0.9 -p 80:8080 -p 127.0.0.1:53:53/udp -p 9000 -P --dns 1.1.1.1 --add-host x:10.0.0.1 \\
    -v /anon -v named:/named -v named:/ro:ro,nocopy -v /etc:/host:ro -v named:/data --mac-address 02:42:ac:11:00:99 --privileged`,
];

/**
 * Builds two images with different defaults. `docker import` is five times faster than a build, but cannot set the stop
 * signal.
 */
const BUILD = `build() {
tar -c . | docker import -c "ENV BUILD=$1 MODE=a" -c "LABEL version=$1 vendor=me" -c "EXPOSE 8080" -c "VOLUME /data" -c "WORKDIR /w$1" -c "USER $1" \\
-c "HEALTHCHECK --interval=$1s --timeout=3s CMD [\\"/bin/sh\\", \\"-c\\", \\"exit $1\\"]" -c 'ENTRYPOINT ["/bin/sh", "-c"]' -c "CMD [\\"sleep $1\\"]" - "shape:$1"
printf 'FROM shape:%s\\nSTOPSIGNAL %s\\n' "$@" | docker build -q -t "shape:$1" -
}
cd /srv/image && build 600 TERM >/dev/null && build 700 QUIT >/dev/null`;

/** Prints a container's inspect output without the ids and generated names that differ between containers. */
const SEE = `see() {
docker container inspect -f '{{json .Config}} {{json .HostConfig}}{{range $name, $one := .NetworkSettings.Networks}} {{$name}} {{json $one.IPAMConfig}} {{json $one.Aliases}}{{end}}' "$1" |
sed -E 's/"[0-9a-f]{64}:[^"]*",?//g; s/"Source":"[0-9a-f]{64}",//g; s/"[0-9a-f]{12}"/ID/g; s/,\\]/]/g; s/"Binds":(null|\\[\\])/NONE/' | tr '{},[]' '\\n' | sort
}`;

/**
 * A script that recreates each container with a new image, as an upgrade does. It prints any difference from a
 * container that was created from the new image with the same flags.
 */
export const COMPARE_SHAPES = `${CONTAINER_FUNCTIONS}
${CONTAINER_REPLACE_FUNCTIONS}
${CONTAINER_DEFINITION_FUNCTIONS}
rc_fail() { echo "$*"; return 1; }
${BUILD}
${SEE}
docker network create --subnet 172.30.0.0/16 front >/dev/null
docker run -d --name helper -v shared:/shared shape:600 >/dev/null
${SHAPES.map((shape, index) => {
  const [flags, after = ""] = shape.split("IMAGE");
  return `docker create --name old ${flags} shape:600 ${after} >/dev/null && docker create --name wanted ${flags} shape:700 ${after} >/dev/null &&
rc_ct_define old /run/shape && rc_ct_create /run/shape made shape:700 && see wanted >/run/wanted && see made | diff /run/wanted - || echo "shape ${index}"
docker rm -f -v old wanted made >/dev/null 2>&1; rm -rf /run/shape`;
}).join("\n")}
docker rm -f -v helper >/dev/null; docker network rm front >/dev/null`;
