import {
  type CheckFact,
  type NodeFacts,
  type PathFact,
  STABLE_AFTER_MS,
  UNKNOWN_UNIT,
  type UnitFact,
} from "../../model/node/node-facts.ts";
import {
  MAX_TEXT_BYTES,
  type NodeQueries,
  type PathQuery,
  SAMPLE_RUNS,
  type UnitName,
  unitKey,
} from "../../model/node/node-query.ts";
import type { ProbeAnswers, ProbeQuery } from "../../model/node/probe.ts";
import { probeKey } from "../../model/node/probe.ts";
import type { StepText } from "../../model/node/step.ts";
import { accountFile } from "../accounts.ts";
import { isSimulated } from "../assumptions.ts";
import { passedCheckKey } from "../commands.ts";
import type { LoadedUnit, MemoryNode, UnitRuntime } from "../memory-node.ts";
import { packageFact } from "../packages/packages.ts";
import { readStacks } from "../stacks/read-stacks.ts";
import { findUnit, isReferenced, needsReload, unitFileState } from "../units/unit-lookup.ts";
import { containerReportOf } from "../upgrades/containers.ts";
import { listTerminalSessions } from "./terminals.ts";

/** Answers queries about an in-memory node. The only side effect is storing the payloads sent with the queries. */
export function answerQueries(node: MemoryNode, queries: NodeQueries): NodeFacts {
  for (const { digest } of queries.payloads) node.payloads.add(digest);
  const machineId = node.files.get("/etc/machine-id");
  return {
    identity: {
      machineId: machineId?.type === "file" ? machineId.content.sha256 : null,
      bootId: `boot-${node.boots}`,
      rebootRequired: node.rebootRequired,
      fetchesNothing: node.fetchesNothing,
      kernel: node.kernel,
      has: node.has,
    },
    // A node without dpkg reports no package facts, rather than reporting that nothing is installed.
    packages: new Map(node.has.has("dpkg") ? queries.packages.map((name) => [name, packageFact(node, name)]) : []),
    paths: new Map(queries.paths.map((query) => [query.path, pathFact(node, query)])),
    units: new Map(queries.units.flatMap((name) => unitFacts(node, name))),
    texts: new Map(queries.texts.map((path) => [path, textAt(node, path)])),
    checks: new Map(
      queries.checks.map(({ key, step, isHealth }) => {
        if (queries.sampling !== undefined) return [key, sampledFact(node, step)];
        return [key, isHealth ? healthFact(node, step) : checkFact(node, key, step)];
      }),
    ),
    terminals: queries.terminals ? listTerminalSessions(node) : null,
    ...(queries.probes === undefined ? {} : { probes: probeAnswers(node, queries.probes) }),
    ...(queries.stacks === undefined ? {} : { stacks: readStacks(node) }),
    pending: new Map(node.pending),
    fence: node.fence,
    authority: node.authority,
    busy: node.atWork !== null,
    lastRun: node.lastRun === null ? null : { ...node.lastRun, steps: [...node.lastRun.steps] },
    undone: new Map(node.undone),
    owned: isOthers(node) ? { resources: [], rejected: 0 } : { resources: node.owned, rejected: node.rejectedLines },
  };
}

function healthFact(node: MemoryNode, { run }: StepText): CheckFact {
  const { exitCode, output } = node.resultOf(run);
  return { kind: "ran", exit: exitCode, output };
}

function sampledFact(node: MemoryNode, { run }: StepText): CheckFact {
  const exits = Array.from({ length: SAMPLE_RUNS }, () => node.resultOf(run).exitCode);
  const failures = exits.filter((exit) => exit !== 0);
  return { kind: "ran", exit: failures.at(-1) ?? 0, output: "", passes: exits.length - failures.length };
}

function checkFact(node: MemoryNode, key: string, step: StepText): CheckFact {
  const { payload } = step;
  if (payload !== null && !node.payloads.has(payload.digest)) return { kind: "payload-missing" };
  const said = node.saying.get(key) ?? containerReportOf(node, key);
  if (said !== undefined) return { kind: "ran", exit: 0, output: `current\n${said}` };
  return { kind: "ran", exit: node.passing.has(passedCheckKey(key, step)) ? 0 : 1, output: "" };
}

/** Returns true if the node's list of owned resources was written by a different fleet. */
function isOthers({ owner, authority }: MemoryNode): boolean {
  return owner !== null && owner !== authority?.fleet;
}

function probeAnswers(node: MemoryNode, queries: readonly ProbeQuery[]): ProbeAnswers {
  return new Map(
    queries.map((query) => [probeKey(query), isSimulated(query.probe) ? query.probe.simulate(node, query.key) : []]),
  );
}

function textAt(node: MemoryNode, path: string): Uint8Array | null {
  const accounts = accountFile(node, path);
  if (accounts !== undefined) return new TextEncoder().encode(accounts);
  const entry = node.files.get(path) ?? node.assumed.get(path);
  if (entry?.type !== "file" || !entry.readable || entry.content.size > MAX_TEXT_BYTES) return null;
  return entry.content.bytes();
}

function pathFact(node: MemoryNode, query: PathQuery): PathFact {
  const entry = node.files.get(query.path) ?? node.assumed.get(query.path);
  const place = node.files.place(query.path);
  if (entry === undefined) return { found: null };

  const { type, mode, owner, group } = entry;
  return {
    found: {
      type,
      mode,
      owner,
      group,
      ...numbered("uid", owner),
      ...numbered("gid", group),
      size: entry.type === "file" ? entry.content.size : entry.type === "link" ? entry.target.length : 0,
      sha256: entry.type === "file" && query.hash && entry.readable ? entry.content.sha256 : null,
      target: entry.type === "link" ? entry.target : null,
      empty:
        entry.type === "directory" && query.entries && place.kind === "place" ? node.files.isEmpty(place.path) : null,
    },
  };
}

/** Returns the numeric ID for a user or group name if it is known without a lookup, as for `root` or a number. */
function numbered(key: "uid" | "gid", name: string): { readonly uid?: number; readonly gid?: number } {
  if (name === "root") return { [key]: 0 };
  return /^\d+$/.test(name) ? { [key]: Number(name) } : {};
}

/** Like a real node, this also reports the service of a timer. */
function unitFacts(node: MemoryNode, name: UnitName): [string, UnitFact][] {
  const fact = unitFact(node, name);
  if (!name.name.endsWith(".timer") || fact.loadState !== "loaded") return [[unitKey(name), fact]];
  const service = { name: fact.id.replace(/\.timer$/, ".service"), user: name.user };
  return [
    [unitKey(service), unitFact(node, service)],
    [unitKey(name), { ...fact, triggers: [service.name] }],
  ];
}

function unitFact(node: MemoryNode, name: UnitName): UnitFact {
  const found = findUnit(node, name);
  if (found === undefined) return { ...UNKNOWN_UNIT, id: name.name };

  const own = { name: found.id, user: name.user };
  const running = node.runtime.get(unitKey(own));
  const stale = needsReload(node, own, found);
  const unit = running !== undefined && stale ? running.loaded : found.kind === "found" ? found.unit : null;

  return {
    ...UNKNOWN_UNIT,
    reachable: true,
    id: found.id,
    loadState: found.kind,
    fragmentPath: found.kind === "masked" ? found.fragmentPath : "",
    ...(unit === null ? {} : definedFacts(unit)),
    unitFileState: unitFileState(node, own, found),
    needDaemonReload: stale,
    referenced: isReferenced(node, own),
    ...(running === undefined ? INACTIVE : runtimeFacts(running, node.nowMs)),
  };
}

const INACTIVE = { activeState: "inactive", subState: "dead", result: "success" };

function definedFacts({ definition, fragmentPath, sourcePath, dropIns }: LoadedUnit): Partial<UnitFact> {
  return {
    loadState: definition.incomplete ? "bad-setting" : "loaded",
    fragmentPath,
    ...(sourcePath !== undefined && { sourcePath }),
    type: definition.type,
    remainAfterExit: definition.remainAfterExit,
    environmentFiles: definition.environmentFiles.map((path) => path.replace(/^-/, "")),
    ...(dropIns.length === 0 ? {} : { dropIns }),
  };
}

function runtimeFacts(running: UnitRuntime, nowMs: number): Partial<UnitFact> {
  const { activeState, subState, result, restarts, hasRun, skipped, sinceMs, invocation, crash } = running;
  const facts = { activeState, subState, result, restarts, hasRun, skipped, invocation };
  const isUnstable = restarts > 0 && nowMs - sinceMs <= STABLE_AFTER_MS;
  const died = activeState === "failed" || activeState === "activating" || isUnstable;
  const said = died && crash !== null && crash.says !== "" ? [crash.says] : [];
  return { ...facts, said, activeForMs: activeState === "active" ? nowMs - sinceMs : null };
}
