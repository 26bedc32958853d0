import { createHash } from "node:crypto";
import type { FleetNode } from "../fleet-node.ts";
import type { ParcelFleet } from "./parcel-fleet.ts";

/** The container's program logs its version and exits on SIGTERM. */
const PROGRAM = `#!/bin/sh
trap 'exit 0' TERM
echo "api $API_BUILD starts"
sleep 9999 & wait $!
`;

/** The command of each release. 4.0.0 exits immediately. */
const RELEASES = { "1.0.0": "/api", "2.0.0": "/api", "3.0.0": "/api", "4.0.0": "echo cannot read /data; exit 3" };
export type Release = keyof typeof RELEASES;

/** A secret in the environment of each container. */
export const TOKEN = "hunter2hunter2";

const REGISTRY = `version: 0.1
storage: { filesystem: { rootdirectory: /var/lib/docker-registry } }
http: { addr: ":5000" }
`;

const PROFILE = {
  profile: "api",
  runtime: { type: "docker", container: "api" },
  configs: ["/etc/api/config"],
};

/**
 * Builds the images on the first node, whose registry serves them to all nodes. Then starts `api` 1.0.0 on each node
 * with its entry of `shapes`. Returns the digest reference of each release.
 */
export async function bringContainers(
  fleet: ParcelFleet,
  shapes: readonly string[],
): Promise<Readonly<Record<Release, string>>> {
  // `docker build` takes five times as long.
  const builds = Object.entries(RELEASES).map(
    ([
      version,
      command,
    ]) => `tar -c . | docker import -c "ENV API_BUILD=${version} MODE=a" -c "VOLUME /data" -c "CMD ${command}" \\
-c "LABEL org.opencontainers.image.version=${version}" - "$registry/api:${version}" >/dev/null`,
  );
  const [first, ...others] = fleet.nodes;
  const [address = ""] = (await must(first, "hostname -I")).split(" ");
  const trust = `echo '{"insecure-registries":["${address}:5000"]}' >/etc/docker/daemon.json && systemctl reload docker
mkdir -p /etc/api && echo hello >/etc/api/config`;
  const [built = ""] = await Promise.all([
    must(
      first,
      `${trust}
cat >/etc/docker/registry/config.yml <<'END'\n${REGISTRY}END
systemctl restart docker-registry
mkdir -p /srv/image/bin && cd /srv/image
cp /bin/busybox bin/ && for name in sh cat sleep; do ln -s busybox bin/$name; done
for file in $(ldd /bin/busybox | grep -o '/[^ ]*'); do mkdir -p ".\${file%/*}" && cp -L "$file" ".$file"; done
cat >api <<'END'\n${PROGRAM}END
chmod 0755 api
until busybox nc 127.0.0.1 5000 </dev/null 2>/dev/null; do sleep 0.1; done
registry=${address}:5000
${builds.join("\n")}
docker push -q -a "$registry/api" >/dev/null
docker image inspect -f '{{index .RepoDigests 0}}' ${Object.keys(RELEASES)
        .map((version) => `"$registry/api:${version}"`)
        .join(" ")}`,
    ),
    ...others.map((node) => must(node, trust)),
  ]);
  await Promise.all(
    fleet.nodes.map((node, index) =>
      must(
        node,
        `run() { docker run -d --name api -e TZ=UTC -e TOKEN=${TOKEN} -v /etc/api:/etc/api:ro "$@" ${address}:5000/api:1.0.0; }
${shapes[index]}
docker exec api sh -c 'echo kept >/data/state'`,
      ),
    ),
  );
  fleet.repository.write({ "roster/profiles/api.yaml": JSON.stringify(PROFILE) });
  for (const { name } of fleet.nodes) {
    const path = `roster/nodes/${name}.yaml`;
    fleet.repository.write({ [path]: `${fleet.repository.read(path)}profiles: [api]\n` });
  }
  fleet.repository.commit();
  const addresses = built.trim().split("\n");
  return Object.fromEntries(Object.keys(RELEASES).map((version, index) => [version, addresses[index]])) as Record<
    Release,
    string
  >;
}

async function must(node: FleetNode | undefined, script: string): Promise<string> {
  const done = await node?.exec(`set -e\n${script}`);
  if (done?.code !== 0) throw new Error(`${node?.name}: ${done?.stderr}`);
  return done.stdout;
}

interface Merged {
  /** The parcel's id. The default is the version. */
  readonly id?: string;
  readonly greeting?: string;
  /** The default upgrades all nodes at once and continues after failures. */
  readonly strategy?: Readonly<Record<string, string>>;
}

/** Merges an upgrade parcel for this image. If a greeting is given, the parcel also changes the config. */
export function mergeImage(fleet: ParcelFleet, version: Release, address: string, more: Merged = {}): void {
  const { id = version, greeting, strategy = { type: "all_at_once", force_continue: "true" } } = more;
  const template = "{{ vars.greeting }}\n";
  const hash = `sha256:${createHash("sha256").update(template).digest("hex")}`;
  const config =
    greeting === undefined
      ? {}
      : {
          config_changes: [{ path: "/etc/api/config", template: "config", overrides: { greeting } }],
          payload: { config: hash },
        };
  fleet.change({
    [`parcels/${id}/parcel.yaml`]: JSON.stringify({
      id,
      kind: "upgrade",
      profile: "api",
      binary_name: "api",
      target_version: version,
      target_url: address,
      strategy: { ...strategy, health_wait: "1500ms" },
      ...config,
    }),
    [`parcels/${id}/registration.yaml`]: JSON.stringify({
      generation: String(fleet.generation + 1),
      by: "octocat",
      at: new Date().toISOString(),
      targets: fleet.nodes.map(({ name }) => name),
    }),
    ...(greeting === undefined ? {} : { [`parcels/${id}/templates/config`]: template }),
  });
}

/**
 * Describes the node's containers, and the settings, config and data of `api`. It reads /proc where it can, because
 * docker calls are slow.
 */
export async function containers(node: FleetNode): Promise<string> {
  const { stdout } = await node.exec(`
said=$(docker container inspect -f '{{slice .Name 1}} {{.State.Status}}{{if eq .Name "/api"}}{{with .HostConfig}}
{{.RestartPolicy.Name}} {{.NetworkMode}}{{end}}{{range $name, $one := .NetworkSettings.Networks}} {{$name}}{{range $one.Aliases}}{{if eq . "db"}}:db{{end}}{{end}}{{end}}
{{.State.Pid}}{{end}}' api.new api.bak api 2>/dev/null)
echo "\${said%
*}"
process=/proc/\${said##*
}
env -i $(tr '\\0' ' ' <$process/environ) /bin/sh -c 'echo $API_BUILD $MODE $TZ'
cat $process/root/etc/api/config $process/root/data/state`);
  return stdout.trim().replaceAll("\n", " | ");
}

export async function idOf(node: FleetNode): Promise<string> {
  return (await node.exec("docker container inspect -f '{{.ID}}' api")).stdout.trim();
}

/** Wraps docker so that the first call matching the pattern blocks until /run/go is written. */
export async function holdAt(node: FleetNode, pattern: string): Promise<void> {
  await node.exec(`[ -p /run/go ] || mkfifo /run/held /run/go
echo '${pattern}' >/run/trap
cat >/usr/local/bin/docker <<'END'
#!/bin/sh
if read -r pattern </run/trap; then
  case "$*" in $pattern) rm -f /run/trap; echo x >/run/held; read -r _ </run/go ;; esac
fi 2>/dev/null
exec /usr/bin/docker "$@"
END
chmod 0755 /usr/local/bin/docker`);
}
