import { contentText } from "../../../src/model/text-content.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { simulatedImageId } from "../../../src/simulation/stacks/memory-engine.ts";

/** Code N converts the data to schema N, which older code cannot use. The other fields are harmless. */
export interface Release {
  readonly code: number;
  readonly setting: string;
  readonly role: string;
  /** How many further files it has. The removal of one has no rollback. */
  readonly extras: number;
  readonly isStopped?: boolean;
  /** The names of the application's service and of its stack. */
  readonly service?: string;
  readonly stack?: string;
}

export const FLEETS = {
  "one node": { n1: "production" },
  "two nodes": { n1: "production", n2: "production" },
  stages: { n1: "staging", n2: "production" },
};

/** What converts the data. A `command` has its database outside the node, and `nothing` is a role without data. */
export const CONVERTERS = ["command", "command and directory", "job", "image", "nothing"] as const;
export const STACKS = ["job", "image", "image without a volume"] as const;
export type Converter = (typeof CONVERTERS)[number] | (typeof STACKS)[number];

export function isStack(converter: Converter): boolean {
  return STACKS.includes(converter);
}

export function filesOf(release: Release, converter: Converter, fleet: keyof typeof FLEETS, generation: number) {
  const { role } = release;
  const stages = [
    { name: "staging", match: ["label:env=staging"] },
    { name: "production", approval: "manual" },
  ];
  const backup = { type: "backup", repository: "sftp:vault:backups", password: { secret_ref: "env:KEY" } };
  const nodes = Object.entries(FLEETS[fleet]).map(([name, env]) => [
    `roster/nodes/${name}.yaml`,
    { name, class: "server", address: `${name}.test`, labels: { env }, roles: ["backup", role] },
  ]);

  const documents = {
    "roster/fleet.yaml": {
      version: "3",
      generation,
      signatures: "off",
      drift: { heal: "true" },
      secrets: { env: ["KEY"] },
      ...(fleet === "stages" && { stages }),
    },
    ...Object.fromEntries(nodes),
    "host-roles/backup.yaml": { role: "backup", version: "1", description: "A role.", resources: [backup] },
    [`host-roles/${role}.yaml`]: {
      role,
      version: generation,
      description: "A role.",
      on_release: "remove",
      // A check that has already failed before a change is no reason to roll it back, whereas a new one is.
      health: [
        release.setting.includes("with a new check")
          ? `answers --like=${release.setting.replaceAll(" ", "-")}`
          : "answers",
      ],
      resources: resourcesOf(release, converter),
    },
    ...(isStack(converter) && { [`host-roles/${role}/files/shop/compose.yaml`]: stackOf(release, converter) }),
  };
  return Object.fromEntries(Object.entries(documents).map(([path, value]) => [path, editableText(value)]));
}

/** `revert` can increment only a counter that is on a line of its own. */
export function editableText(document: object): string {
  return Object.entries(document)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`)
    .join("");
}

function resourcesOf(
  { code, setting, extras, isStopped, service = "app", stack: name = "shop" }: Release,
  converter: Converter,
): readonly object[] {
  const program = { type: "file", path: "/etc/program", content: String(code) };
  const migration = { type: "command", id: "migrate", run: `migrate ${code}`, creates: `/etc/schema-${code}` };
  const stack = { type: "compose", name, source: "shop", ...(isStopped && { state: "stopped" }) };
  const own = {
    command: [migration, program],
    "command and directory": [
      { type: "directory", path: "/var/lib/shop", data: { written_by: [] } },
      migration,
      program,
    ],
    job: [{ ...stack, jobs: ["migrate"], holds_data: [] }],
    image: [{ ...stack, holds_data: [service] }],
    "image without a volume": [{ ...stack, holds_data: [service, "db"] }],
    nothing: [program],
  };
  return [
    { type: "file", path: "/etc/motd", content: "welcome" },
    ...Array.from({ length: extras }, (_, index) => ({ type: "file", path: `/etc/extra-${index}`, content: "" })),
    { type: "file", path: "/etc/shop", content: setting },
    ...own[converter],
  ];
}

function stackOf({ code, service: name = "app" }: Release, converter: Converter): object {
  const service = { image: `app:${code}`, volumes: ["data:/data"] };
  const app = { ...service, restart: "always" };
  const services = converter.endsWith("without a volume")
    ? { db: { ...app, image: "postgres:17" }, [name]: { ...app, volumes: [] } }
    : { ...(converter === "job" && { migrate: service }), [name]: app };
  return { services, volumes: { data: {} } };
}

/** Answers as a real node does, on which every volume of a stack has files. */
export function listStackData({ engine }: MemoryNode, key: string): readonly string[] {
  if (key !== "-") return [];
  return engine.containers.flatMap(({ stack, service }) => [
    `${stack} service ${service} ${service === "db" ? "postgres" : "app"}`,
    `${stack} mount ${service} %2Fdata ${stack}_data`,
  ]);
}

export function newMachine(name: string): MemoryNode {
  const node = debianNode({ name });
  node.engine.state = "running";
  node.program = (machine, run) => {
    if (run.startsWith("migrate ")) convert(machine, Number(run.slice(8)));
    const setting = readFile(machine, "/etc/shop") ?? "";
    const fails = run.startsWith("answers")
      ? setting.startsWith("sick")
      : run.startsWith("migrate ") && setting.startsWith("breaks");
    return fails ? { exitCode: 1, output: "no" } : undefined;
  };
  return node;
}

export function readFile(node: MemoryNode, path: string): string | undefined {
  const entry = node.files.get(path);
  return entry?.type === "file" ? contentText(entry.content) : undefined;
}

function convert(node: MemoryNode, code: number): void {
  if (node.files.get("/var/lib/shop") !== undefined) putFile(node, "/var/lib/shop/orders", "data");
  node.values.set("schema", String(Math.max(code, Number(node.values.get("schema") ?? 0))));
}

const CODES = new Map(Array.from({ length: 100 }, (_, code) => [simulatedImageId(`app:${code}`), code]));

/** Asks the machine what runs, and on which data. It reads nothing that rollcall has recorded. */
export function inspect(node: MemoryNode, converter: Converter) {
  const codeOf = (name: string) =>
    CODES.get(node.engine.containers.find(({ service }) => service.startsWith(name))?.imageId) ?? 0;
  if (isStack(converter)) convert(node, codeOf(converter === "job" ? "migrate" : "app"));

  return {
    code: isStack(converter) ? codeOf("app") : Number(readFile(node, "/etc/program") ?? 0),
    setting: readFile(node, "/etc/shop"),
    schema: Number(node.values.get("schema") ?? 0),
  };
}

/** Returns what a snapshot of this moment says about the releases. */
export function savedRecords({ releases = new Map() }: MemoryNode): readonly string[] {
  return [...releases].flatMap(([role, lines]) => lines.map((line) => `release ${role} ${JSON.stringify(line)}`));
}
