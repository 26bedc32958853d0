import { sha256Hex } from "../../../src/kit/digest.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { enableUnit, reloadDaemon, startUnit } from "../../../src/simulation/units/unit-operations.ts";

/** Sets up a node that runs version 1.4.2 of a service, as a role would have installed it. */
export function runs(node: MemoryNode, name = "api"): void {
  const service = { name: `${name}.service`, user: null };
  putFile(node, `/usr/local/bin/${name}`, `${name} v1.4.2`);
  putFile(node, `/etc/${name}/config.toml`, "peers = 50\n");
  putFile(node, `/etc/systemd/system/${name}.service`, `[Service]\nExecStart=/usr/local/bin/${name}\n`);
  reloadDaemon(node, null);
  enableUnit(node, service);
  startUnit(node, service);
  node.saying.set(`version:${name}`, "v1.4.2");
}

const PROFILE = {
  profile: "api",
  runtime: { type: "systemd", service: "api.service" },
  install_target: "/usr/local/bin/api",
  configs: ["/etc/api/config.toml"],
  version: { command: "/usr/local/bin/api --version" },
  vars: { peers: "50" },
};

export interface UpgradeCase {
  readonly id?: string;
  readonly version?: string;
  readonly generation?: number;
  /** Extra keys for parcel.yaml. */
  readonly more?: object;
  readonly templates?: Readonly<Record<string, string>>;
  readonly withdrawn?: boolean;
}

/** Returns the files of a registered upgrade of the profile `api`. */
export function upgradeFiles(given: UpgradeCase = {}): Readonly<Record<string, string>> {
  const { version = "v1.5.0", id = version, generation = 2, more = {}, templates = {} } = given;
  const payload = Object.fromEntries(
    Object.entries(templates).map(([name, text]) => [name, `sha256:${sha256Hex(text)}`]),
  );
  const manifest = {
    id,
    kind: "upgrade",
    profile: "api",
    binary_name: "api",
    target_version: version,
    target_url: `https://releases.example.org/${version}/api`,
    target_checksum: `sha256:${sha256Hex(version)}`,
    ...more,
    ...(Object.keys(templates).length === 0 ? {} : { payload }),
  };
  const registration = { generation: String(generation), by: "octocat", at: "2026-11-30T10:00:00Z", targets: ["n1"] };
  return {
    "roster/profiles/api.yaml": JSON.stringify(PROFILE),
    [`parcels/${id}/parcel.yaml`]: JSON.stringify(manifest),
    [`parcels/${id}/registration.yaml`]: JSON.stringify(registration),
    ...Object.fromEntries(Object.entries(templates).map(([name, text]) => [`parcels/${id}/templates/${name}`, text])),
  };
}

/** Identifies the version of the binary on disk by its checksum. */
export function installed(node: MemoryNode, versions: readonly string[]): string {
  const entry = node.files.get("/usr/local/bin/api");
  const sum = entry?.type === "file" ? entry.content.sha256 : "";
  return versions.find((version) => sha256Hex(version) === sum || sha256Hex(`api ${version}`) === sum) ?? "other";
}
