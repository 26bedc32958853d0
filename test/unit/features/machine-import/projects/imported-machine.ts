import { parse } from "yaml";
import type { RunContext } from "../../../../../src/engine/node/run-context.ts";
import {
  type ImportedMachine,
  type ImportPorts,
  runImportNode,
} from "../../../../../src/features/machine-import/import-node.ts";
import type { ReportedWorkload } from "../../../../../src/features/machine-import/machine/reported-workloads.ts";
import { ambientVariable } from "../../../../../src/features/machine-import/projects/read-project.ts";
import type { NodeQueries } from "../../../../../src/model/node/node-query.ts";
import { type ProbeQuery, probeKey } from "../../../../../src/model/node/probe.ts";
import { managedSecret, secretFile } from "../../../../../src/model/secret/managed-secret.ts";
import { PLAIN } from "../../../../../src/output/text/colour.ts";
import { type Dotenv, evaluateDotenv, parseDotenv } from "../../../../../src/resources/compose/project/dotenv.ts";
import { debianNode } from "../../../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../../../src/simulation/adapters/memory-transport.ts";
import { putLink } from "../../../../../src/simulation/files/file-operations.ts";
import { repositoryPackage } from "../../../../../src/simulation/packages/package-repository.ts";
import { repositoryFiles } from "../../../../support/desired/repository-files.ts";
import { FLEET, role } from "../../../../support/desired/text-files.ts";
import { givenSecrets } from "../../../../support/engine/given-secrets.ts";

export interface Container {
  readonly service: string;
  readonly project?: string;
  readonly directory?: string;
  readonly files?: readonly string[];
  readonly variableFile?: string;
  readonly status?: string;
  readonly image?: string;
}

export interface Machine {
  readonly name?: string;
  /** Relative paths are in /opt/shop. */
  readonly files: Readonly<Record<string, string>>;
  readonly directories?: readonly string[];
  readonly links?: Readonly<Record<string, string>>;
  readonly modes?: Readonly<Record<string, string>>;
  /** The default is the service `app` of the project `shop`. */
  readonly containers?: readonly Container[];
  /** The lines of the probe that asks Compose. */
  readonly preview?: readonly string[];
  /** The lines of the probe that lists what a rebuild needs. */
  readonly needs?: readonly string[];
  /** The lines of further probes, by their keys: containers for their main processes, and directories for checkouts and mount points. */
  readonly probes?: Readonly<Record<string, readonly string[]>>;
  readonly packages?: readonly string[];
  readonly localFiles?: readonly string[];
  /** The nodes of the roster that have this machine's host key, with the number of boots of the machine at their address. */
  readonly sameKey?: Readonly<Record<string, number>>;
  /** The values that Compose reads differently from `.env`, or null if it prints none. */
  readonly computed?: Readonly<Record<string, string>> | null;
}

export type Repository = Readonly<Record<string, string>>;

export const NEW_FLEET: Repository = {
  "roster/fleet.yaml": FLEET,
  "host-roles/host.yaml": role("host"),
  "roster/secrets/recipients": "age1test\n",
};

const onNode = (path: string): string => (path.startsWith("/") ? path : `/opt/shop/${path}`);

function containerLine(container: Container): string {
  const { service, project = "shop", directory = `/opt/${project}`, variableFile = "", status = "running" } = container;
  const files = (container.files ?? ["compose.yaml"]).map((name) => `${directory}/${name}`).join();
  const labels = [project, service, directory, files, variableFile, "False"];
  return `container ${JSON.stringify([`/${project}-${service}-1`, container.image ?? "app:1", status, 0, ...labels])}`;
}

function printedVariables(text: string, key: string, { computed = {} }: Machine): readonly string[] {
  const read = evaluateDotenv(text, parseDotenv(text) as Dotenv, (name) => ambientVariable(name, key.split(" ")[1]));
  const environment = { ...Object.fromEntries(read), ...computed };
  return computed === null
    ? []
    : [JSON.stringify({ services: { variables: { environment } } }).replaceAll("$", "$$$$")];
}

/** A node in memory, with the answers that only a real machine has. `read` collects the files that were requested. */
function transportTo(machine: Machine, read: string[]) {
  const { name = "n1", containers = [{ service: "app" }], preview = ["compared"] } = machine;
  const files = Object.fromEntries(Object.entries(machine.files).map(([path, text]) => [onNode(path), text]));
  const { packages = [] } = machine;
  const node = debianNode({
    name,
    files,
    repository: packages.map((name) => repositoryPackage({ name, version: "1" })),
    installed: packages,
  });
  const links = Object.entries(machine.links ?? {});
  for (const [path, target] of links) putLink(node, onNode(path), target);
  for (const [path, mode] of Object.entries(machine.modes ?? {}))
    node.files.put(onNode(path), { ...node.files.get(onNode(path)), mode });
  const directories = (machine.directories ?? []).map(onNode);
  for (const path of directories) node.files.put(path, node.files.get("/opt/shop"));
  const paths = [...Object.keys(files), ...directories, ...links.map(([path]) => onNode(path))];
  const answer = ({ probe, key }: ProbeQuery): readonly string[] => {
    if (probe.name === "variables") return printedVariables(files[`${key.split(" ")[1]}/.env`], key, machine);
    if (["mainprocess", "checkout", "mount-point"].includes(probe.name)) return machine.probes?.[key] ?? [];
    if (probe.name === "rebuild") return machine.needs ?? [];
    if (probe.name === "entries") return paths.filter((path) => path.startsWith(`${key}/`));
    return probe.name === "workloads" ? containers.map(containerLine) : probe.name === "preview" ? preview : [];
  };
  const memory = new MemoryTransport(new Map([[name, node]]));
  const survey = {
    hostname: name,
    release: { id: "", version: "" },
    packages: [],
    conffiles: [],
    unitFiles: [],
    localFiles: machine.localFiles,
  };
  const stacks = { engine: "running", containers: [], records: new Map() };
  return {
    isSameHost: (_one, other) => other.name in (machine.sameKey ?? {}),
    async observe(target, queries: NodeQueries) {
      read.push(...queries.texts);
      node.boots = machine.sameKey?.[target.name] ?? 1;
      const result = await memory.observe({ ...target, name }, { ...queries, checks: [] });
      if (result.kind === "failure") throw new Error(result.message);
      const probes = new Map((queries.probes ?? []).map((query) => [probeKey(query), answer(query)]));
      return { ...result, facts: { ...result.facts, survey, probes, stacks: { ...result.facts.stacks, ...stacks } } };
    },
  };
}

/** The stand-in for age keeps a value out of a search for plain text. */
const encode = (value: string): string => Buffer.from(value).toString("hex");
const decode = (text: string): string => Buffer.from(text, "hex").toString();

/** Runs `node import --stacks`, and returns the repository afterwards. */
export async function importMachine(
  machine: Machine,
  before = NEW_FLEET,
  { hasKey = true, ...wanted }: Partial<ImportedMachine> & { hasKey?: boolean } = {},
) {
  const [after, files, read] = [{ ...before }, repositoryFiles(before), []];
  const secrets = {
    ...givenSecrets(),
    resolve: async (reference: string) =>
      hasKey
        ? { kind: "value", value: decode(before[secretFile(managedSecret(reference).name)]) }
        : { kind: "absent", why: "no key" },
  };
  const run = {
    transport: transportTo(machine, read),
    secrets,
    clock: { now: () => new Date(0) },
    progress: { event() {} },
  };
  const ports = {
    repository: { workingTree: async () => files, remote: async () => null },
    editor: {
      async exclusively(edit) {
        const { writes, result } = edit(files, "0".repeat(32));
        for (const { path, text } of writes) after[path] = Buffer.from(text).toString();
        return { kind: "done", result };
      },
    },
    connect: (_knownHosts, work) => work(() => run as unknown as RunContext),
    scanner: null,
    cipher: { encrypt: async (value) => encode(value) },
  } as unknown as ImportPorts;
  const way = { address: `${machine.name ?? "n1"}.example.org`, port: null, user: null, become: null, jump: null };
  const result = await runImportNode(ports, {
    ...way,
    name: null,
    class: null,
    role: null,
    stacks: true,
    generation: null,
    ...wanted,
  });
  const text = result.text(PLAIN);
  if (result.exitCode !== 0) throw new Error(text);
  const projects: readonly ReportedWorkload[] = (result.document as { workloads: ReportedWorkload[] }).workloads;
  return {
    after,
    result,
    text,
    read,
    projects,
    document: result.document as Record<string, readonly Record<string, string>[]>,
    /** Everything that is committed or shown. */
    plain: [...Object.entries(after).flat(), text, JSON.stringify(result.document)].join("\n"),
    role: (name = "shop") => parse(after[`host-roles/${name}.yaml`]),
    stack: (name = "shop") => parse(after[`host-roles/${name}.yaml`]).resources.find(({ type }) => type === "compose"),
    source: (name: string): string | undefined => after[`host-roles/shop/files/shop/${name}`],
    secret: (name: string) => decode(after[secretFile(name)]),
  };
}

/** Returns a Compose file with the service `app`. `more` is YAML that continues the service. */
export function composeFile(more = ""): string {
  return `services:\n  app:\n    image: app:1\n    restart: always\n${more.replace(/^(?=.)/gm, "    ")}\n`;
}
