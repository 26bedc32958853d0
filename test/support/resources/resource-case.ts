import { existsSync, readdirSync, readFileSync } from "node:fs";
import { parse } from "yaml";
import type { NodeFacts, PackageFact, PathFact, PendingRecord, UnitFact } from "../../../src/model/node/node-facts.ts";
import { byteContent, textContent } from "../../../src/model/text-content.ts";
import type { CompareContext, DeclaredResource, ResourceSpec } from "../../../src/resources/contract.ts";
import { RESOURCE_CATALOGUE, resourceType } from "../../../src/resources/index.ts";
import { declaredPath } from "../../../src/resources/paths/declared-path.ts";

/**
 * One data-driven case of a resource type: the declaration, the node's facts and the expected results. Only the fields
 * that a case sets are compared, except that `finding` and `problems` always are.
 */
export interface ResourceCase {
  readonly name: string;
  /** The resource as written in a manifest. `above` and `below` are the resources before and after it. */
  readonly declared: Record<string, unknown>;
  readonly above?: readonly Record<string, unknown>[];
  readonly below?: readonly Record<string, unknown>[];
  readonly facts?: CaseFacts;
  /** Values of secrets by reference; all others are absent. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** The ids of earlier resources that will change. `elsewhere` lists the claims of other roles. */
  readonly changing?: readonly string[];
  readonly elsewhere?: readonly string[];
  /** `invalid` is part of the schema's expected error message, and `problems` lists the expected problem codes. */
  readonly invalid?: string;
  readonly problems?: readonly string[];
  readonly spec?: Record<string, unknown>;
  readonly observed?: unknown;
  readonly finding?: unknown;
  readonly operations?: unknown;
}

interface CaseFacts {
  readonly has?: readonly ("dpkg" | "systemd")[];
  readonly packages?: Record<string, { instances?: readonly string[]; providedBy?: readonly string[] } | null>;
  readonly paths?: Record<string, Partial<NonNullable<PathFact["found"]>> | null>;
  readonly units?: Record<string, Partial<UnitFact>>;
  readonly texts?: Record<string, string | null>;
  readonly probes?: Record<string, readonly string[]>;
  readonly pending?: Record<string, PendingRecord>;
}

/** Loads test/fixtures/cases/<type>/*.yaml. As in the product, every scalar of a manifest is read as a string. */
export function readCases(type: string): ResourceCase[] {
  const directory = new URL(`../../fixtures/cases/${type}/`, import.meta.url);
  if (!existsSync(directory)) return [];
  const files = readdirSync(directory).filter((name) => name.endsWith(".yaml"));
  return files.flatMap((name) => {
    const text = readFileSync(new URL(name, directory), "utf8");
    const typed = parse(text, { schema: "core" }) as ResourceCase[];
    const written = parse(text, { schema: "failsafe" }) as ResourceCase[];
    return typed.map((one, index): ResourceCase => {
      const { declared, above, below } = written[index] as ResourceCase;
      return { ...one, declared, ...(above === undefined ? {} : { above }), ...(below === undefined ? {} : { below }) };
    });
  });
}

/** Builds a resource as the loader does, from a declaration that its schema accepts. */
export function declare(written: Record<string, unknown>, role = "edge"): DeclaredResource {
  const type = RESOURCE_CATALOGUE.find((one) => one.type === written.type);
  if (type === undefined) throw new Error(`no type ${String(written.type)}`);
  const spec = type.schema.parse(written) as ResourceSpec & { content?: string; source?: string; state?: string };
  const text = spec.content ?? (spec.source === undefined ? undefined : shippedText(spec.source));
  return { role, spec, content: text === undefined || spec.state === "absent" ? null : textContent(text) };
}

function shippedText(source: string): string {
  const header = source.endsWith(".asc") ? "-----BEGIN PGP PUBLIC KEY BLOCK-----\n" : "";
  return `${header}content of ${source}`;
}

/** The node that the cases' templates refer to. */
export const CASE_NODE = {
  name: "web-01",
  address: "203.0.113.10",
  class: "server",
  os: "linux",
  labels: { region: "eu" },
  vars: { workers: "4" },
};

/**
 * Binds secrets and variables as a run does. A secret's hash is just its length, which is enough to tell the cases'
 * values apart.
 */
export function bound(one: ResourceCase, resource: DeclaredResource): DeclaredResource {
  const secrets = {
    valueOf: (reference: string) => one.secrets?.[reference] ?? null,
    hash: (value: string) => `hash of ${value.length}`,
  };
  return resourceType(resource.spec.type).binding?.bind(resource, { secrets, node: CASE_NODE }) ?? resource;
}

export function caseContext(one: ResourceCase, resource: DeclaredResource): CompareContext {
  const above = (one.above ?? []).map((written) => declare(written));
  const below = (one.below ?? []).map((written) => declare(written));
  const changing = above.filter(({ spec }) => one.changing?.includes(spec.id));
  const claims = changing.flatMap(({ spec }) => resourceType(spec.type).assets(spec));
  return {
    changing: new Set([...claims, ...(one.elsewhere ?? [])]),
    changingIds: new Set(one.changing ?? []),
    earlierDrift: (one.changing ?? []).length + (one.elsewhere ?? []).length > 0,
    isDeclared: (path) => above.some((one) => declaredPath(one) === path),
    siblings: [...above, resource, ...below],
  };
}

export function caseFacts(facts: CaseFacts = {}): NodeFacts {
  const map = <From, To>(
    from: Record<string, From> | undefined,
    to: (value: From, key: string) => To,
  ): Map<string, To> => new Map(Object.entries(from ?? {}).map(([key, value]) => [key, to(value, key)]));
  return {
    identity: {
      bootId: null,
      rebootRequired: false,
      fetchesNothing: null,
      machineId: null,
      kernel: "Linux",
      has: new Set(facts.has ?? ["dpkg", "systemd"]),
    },
    packages: map(facts.packages, packageFact),
    paths: map(facts.paths, pathFact),
    units: map(facts.units, unitFact),
    texts: map(facts.texts, (text) => (text === null ? null : new TextEncoder().encode(text))),
    checks: new Map(),
    probes: map(facts.probes, (lines) => lines),
    terminals: null,
    pending: map(facts.pending, (record) => record),
    fence: null,
    authority: null,
    busy: false,
    lastRun: null,
    undone: new Map(),
    owned: { resources: [], rejected: 0 },
  };
}

/** Parses instances such as `hold ok installed 1.2 amd64`. A trailing `foreign` marks another architecture. */
function packageFact(fact: NonNullable<CaseFacts["packages"]>[string]): PackageFact {
  const instances = (fact?.instances ?? []).map((words) => {
    const [want = "", flag = "", status = "", version = "", architecture = "", foreign] = words.split(" ");
    return { want, flag, status, version, architecture, native: foreign === undefined };
  });
  return { instances, providedBy: fact?.providedBy ?? [] };
}

/** `content` is shorthand for the file's digest and size. */
function pathFact(found: (Partial<NonNullable<PathFact["found"]>> & { content?: string }) | null): PathFact {
  if (found === null) return { found: null };
  const { content, ...rest } = found;
  const bytes = content === undefined ? null : byteContent(new TextEncoder().encode(content));
  return {
    found: {
      type: "file",
      mode: "0644",
      owner: "root",
      group: "root",
      uid: 0,
      gid: 0,
      size: bytes?.size ?? 0,
      sha256: bytes?.sha256 ?? null,
      target: null,
      empty: null,
      ...rest,
    },
  };
}

/** Defaults to an enabled, running service. */
function unitFact(fact: Partial<UnitFact>, key: string): UnitFact {
  const id = key.includes("//") ? key.slice(key.indexOf("//") + 2) : key;
  return {
    reachable: true,
    id,
    loadState: "loaded",
    activeState: "active",
    subState: "running",
    unitFileState: "enabled",
    fragmentPath: `/etc/systemd/system/${id}`,
    type: "simple",
    remainAfterExit: false,
    result: "success",
    restarts: 0,
    invocation: "1",
    replaced: false,
    said: [],
    startTimeoutMs: 90_000,
    stopTimeoutMs: 90_000,
    needDaemonReload: false,
    hasRun: true,
    referenced: true,
    skipped: false,
    activeForMs: 3_600_000,
    environmentFiles: [],
    ...fact,
  };
}
