import { stringify } from "yaml";
import { sha256Hex } from "../../src/kit/digest.ts";
import { pushedCommits } from "../support/git-remote/pushed-commits.ts";
import type { BenchRepository } from "./measured-fleet.ts";

/** Each node has ten of the roles. `resources` counts those of one role, and `lines` those of its template. */
export const USUAL_SIZES = { nodes: 20, roles: 15, resources: 30, secrets: 20, parcels: 10, lines: 100, commits: 300 };

export type FleetSizes = typeof USUAL_SIZES;

type File = readonly [path: string, text: string];

const times = <Value>(count: number, make: (index: number) => Value): Value[] =>
  Array.from({ length: count }, (_, index) => make(index));

export const secretNames = ({ secrets }: FleetSizes): string[] => times(secrets, (index) => `k_s${index}`);

/** Returns the files of a fleet in this version of the language, without the secrets' own. Each role has `VALUE` in it. */
export function usualFleet(sizes: FleetSizes, version: number): readonly File[] {
  const settings = {
    version,
    fleet: { id: "664f6c47a3696394" },
    counters: "derived",
    generation: 1,
    signatures: "off",
  };
  const nodes = times(sizes.nodes, (index) => `node-${index}`);
  return [
    ["roster/fleet.yaml", stringify({ ...settings, defaults: { user: "ops" } })],
    ...nodes.map((name, index) => nodeFile(name, index, sizes)),
    ...times(sizes.roles, (index) => roleFiles(index, sizes, version)).flat(),
    ...times(sizes.parcels, (index) => parcelFiles(`p${index}`, nodes)).flat(),
  ];
}

function nodeFile(name: string, index: number, { roles: count }: FleetSizes): File {
  const common = times(5, (place) => place);
  const own = times(5, (place) => 5 + ((index * 5 + place) % (count - 5)));
  const roles = [...common, ...own].map((role) => `r${role}`);
  const address = `127.85.${200 + (index >> 7)}.${1 + (index & 127)}`;
  return [`roster/nodes/${name}.yaml`, stringify({ name, class: `c${index % 2}`, address, roles })];
}

function roleFiles(index: number, sizes: FleetSizes, version: number): readonly File[] {
  const role = `r${index}`;
  const secrets = secretNames(sizes).filter((_, place) => place % sizes.roles === index);
  const vars = {
    [`${role}_release`]: "VALUE",
    ...Object.fromEntries(secrets.map((name) => [name, { secret_ref: `age:${name}` }])),
  };

  const keys = `${secrets.map((name) => `{{ ${name} }}\n`).join("")}end`;
  const unit = "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n";
  const main = `/etc/${role}/main.conf`;
  const resources = [
    { type: "directory", path: `/etc/${role}` },
    { type: "file", path: main, source: "main.j2", template: true },
    { type: "file", path: `/etc/${role}/keys`, template: true, content: keys, mode: "0600" },
    ...times(sizes.resources - 5, (part) => ({ type: "file", path: `/etc/${role}/${part}`, content: `n = ${part}\n` })),
    { type: "file", path: `/etc/systemd/system/${role}.service`, content: unit },
    { type: "systemd_unit", name: `${role}.service`, state: "started", enabled: true, restart_on: [`file:${main}`] },
  ];

  const settings = stringify({ role, description: "A role.", ...(version < 3 && { syntax: "jinja" }), vars });
  const entries = resources.map((resource) => `  - ${JSON.stringify(resource)}\n`);
  const options = times(sizes.lines, (line) => `option_${line} = some ordinary value ${line}\n`);
  return [
    [`host-roles/${role}.yaml`, `${settings}resources:\n${entries.join("")}`],
    [`host-roles/${role}/files/main.j2`, `rel = {{ ${role}_release }}\nname = {{ node.name }}\n${options.join("")}`],
  ];
}

function parcelFiles(id: string, targets: readonly string[]): readonly File[] {
  const steps = { apply: `touch /srv/${id}`, verify: `test -e /srv/${id}`, rollback: `rm /srv/${id}` };
  return [
    [`parcels/${id}/parcel.yaml`, stringify({ id, title: "A change", targets: ["all"], ...steps })],
    [`parcels/${id}/registration.yaml`, stringify({ generation: 1, by: "b", at: new Date().toISOString(), targets })],
  ];
}

/** Adds releases of 15 roles in turn, each with a copy of its role's finished rollout. The last ones restore `VALUE`. */
export function addHistory(repository: BenchRepository, count: number): void {
  const [main, observed] = repository.git("rev-parse", "main", "observed").split("\n");
  const paths = repository.git("ls-tree", "-r", "--name-only", "observed", "rollouts/").split("\n");
  const roles = times(15, (index) => {
    const file = `host-roles/r${index}.yaml`;
    const path = paths.find((one) => new RegExp(`role\\W+r${index}\\W`).test(one));
    return {
      file,
      text: repository.git("show", `main:${file}`),
      path,
      log: repository.git("show", `observed:${path}`),
    };
  });
  const addCommits = (branch: string, tip: string, files: readonly Record<string, string>[]) =>
    pushedCommits(
      repository.directory,
      files.map((own, index) => ({
        ref: `refs/heads/${branch}`,
        message: `Release ${index}`,
        parents: index === 0 ? [tip] : [],
        files: own,
      })),
    );

  const released = count - roles.length;
  const edits = times(count, (index) => {
    const { file, text } = roles[index % roles.length];
    return { [file]: index < released ? text.replace("VALUE", `v${index}`) : text };
  });
  const commits = addCommits("main", main, edits);
  repository.git("reset", "-q", "--hard");

  const logs = times(released, (index) => {
    const { path, log } = roles[index % roles.length];
    const { digest } = JSON.parse(log.split("\n")[0]);
    const other = sha256Hex(String(index));
    const copy = log
      .replaceAll(digest, other)
      .replaceAll(main, commits[index])
      .replace(/"generation":(\d+)/g, (_, number) => `"generation":${Number(number) + index + 1}`);
    return { [path.replace(digest.slice(0, 12), other.slice(0, 12))]: copy };
  });
  addCommits("observed", observed, logs);
}
