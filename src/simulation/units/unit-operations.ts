import { directoryOf } from "../../kit/paths.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import { putDirectories, putLink } from "../files/file-operations.ts";
import type { LoadedUnit, MemoryNode, OperationResult, UnitRuntime } from "../memory-node.ts";
import { newInvocation } from "../passing-time.ts";
import {
  enablingLinks,
  findUnit,
  isReferenced,
  linkRoot,
  linksTo,
  NO_UNIT_FILES,
  needsReload,
  RUNTIME_ROOT,
  unitDirectories,
  unitFileState,
  wantedUnits,
} from "./unit-lookup.ts";

const FINISHED = { activeState: "inactive", subState: "dead", result: "success", turnsAtMs: null } as const;

const NEVER_RUN = {
  ...FINISHED,
  hasRun: false,
  skipped: false,
  restarts: 0,
  sinceMs: 0,
  invocation: "",
  crash: null,
} as const;

const SUB_STATES: Readonly<Record<string, string>> = {
  mount: "mounted",
  path: "waiting",
  service: "running",
  socket: "listening",
  timer: "waiting",
};

/** Simulates `systemctl daemon-reload`, which reads every running or referenced unit again. */
export function reloadDaemon(node: MemoryNode, user: string | null): OperationResult {
  if (unitDirectories(node, user) === undefined) return noManager(user);

  for (const [key, runtime] of node.runtime) {
    const name = nameOf(key);
    if (name.user !== user) continue;
    const found = findUnit(node, name);
    const gone: LoadedUnit = { ...runtime.loaded, fragmentPath: "", digest: NO_UNIT_FILES };
    node.runtime.set(key, { ...runtime, loaded: found?.kind === "found" ? found.unit : gone });
    forgetIfDone(node, key);
  }

  for (const name of wantedUnits(node, user)) {
    const found = findUnit(node, { name, user });
    const key = unitKey({ name, user });
    if (found?.kind !== "found" || found.id !== name || node.runtime.has(key)) continue;
    node.runtime.set(key, { ...NEVER_RUN, loaded: found.unit });
  }
  return null;
}

/** Simulates the daemon-reload that precedes a start if the unit's files have changed. */
export function loadChangedFiles(node: MemoryNode, name: UnitName): OperationResult {
  const found = findUnit(node, name);
  const isOutdated = found !== undefined && needsReload(node, { name: found.id, user: name.user }, found);
  return isOutdated ? reloadDaemon(node, name.user) : null;
}

export function enableUnit(node: MemoryNode, name: UnitName, reenable = false): OperationResult {
  const found = findUnit(node, name);
  if (found === undefined) return noManager(name.user);
  if (found.kind === "masked") return masked(name);
  if (found.kind === "not-found") return failed(`Unit file ${name.name} does not exist.`);
  if (/@\.[a-z]+$/.test(found.id)) return failed(`Unit name ${name.name} is missing the instance name.`);

  const state = unitFileState(node, name, found);
  if (state === "transient" || state === "generated") return failed(`Unit ${name.name} is transient or generated.`);

  if (reenable) for (const link of linksTo(node, linkRoot(node, name.user), found.id)) node.files.remove(link);
  for (const link of enablingLinks(linkRoot(node, name.user), found.id, found.unit.definition)) {
    putDirectories(node, directoryOf(link));
    putLink(node, link, found.unit.fragmentPath);
  }

  for (const other of found.unit.definition.also) {
    const result = other === name.name ? null : enableUnit(node, { name: other, user: name.user });
    if (result !== null) return result;
  }
  // `systemctl enable` reloads the manager even if it changed nothing.
  return reloadDaemon(node, name.user);
}

export function disableUnit(node: MemoryNode, name: UnitName): OperationResult {
  const found = findUnit(node, name);
  if (found === undefined) return noManager(name.user);
  if (found.kind !== "found") return null;
  const roots = name.user === null ? [linkRoot(node, null), RUNTIME_ROOT] : [linkRoot(node, name.user)];
  for (const link of roots.flatMap((root) => linksTo(node, root, found.id))) node.files.remove(link);
  return reloadDaemon(node, name.user);
}

export function startUnit(node: MemoryNode, name: UnitName): OperationResult {
  const found = startable(node, name);
  if ("code" in found) return found;
  const key = unitKey({ name: found.id, user: name.user });
  return node.runtime.get(key)?.activeState === "active" ? null : launch(node, key, found);
}

export function restartUnit(node: MemoryNode, name: UnitName): OperationResult {
  const found = startable(node, name);
  if ("code" in found) return found;
  return launch(node, unitKey({ name: found.id, user: name.user }), found);
}

export function stopUnit(node: MemoryNode, name: UnitName): OperationResult {
  const found = findUnit(node, name);
  if (found === undefined) return noManager(name.user);
  const key = unitKey({ name: found.id, user: name.user });
  const runtime = node.runtime.get(key);
  if (runtime === undefined || runtime.activeState === "failed") return null;
  node.runtime.set(key, { ...runtime, ...FINISHED });
  forgetIfDone(node, key);
  return null;
}

/** Simulates `reload-or-restart`, which starts a stopped unit and restarts a unit that cannot reload. */
export function reloadUnit(node: MemoryNode, name: UnitName): OperationResult {
  const found = startable(node, name);
  if ("code" in found) return found;
  const key = unitKey({ name: found.id, user: name.user });
  const runtime = node.runtime.get(key);
  const reloads = runtime?.activeState === "active" && runtime.loaded.definition.execReload.length > 0;
  return reloads ? null : launch(node, key, found);
}

function launch(node: MemoryNode, key: string, { id, unit: loaded }: Startable): OperationResult {
  const { type, remainAfterExit, execStart, environmentFiles, conditionPaths } = loaded.definition;
  const isFalse = execStart.some((line) => /^[-@:+!]*(\/usr)?\/bin\/false\b/.test(line));
  const sick = node.crashing.get(key);
  const crash = sick?.where?.(node) !== false && sick !== undefined ? sick : isFalse ? { afterMs: 0, says: "" } : null;

  const stand = (state: Partial<UnitRuntime>): void => {
    const started = { ...NEVER_RUN, hasRun: true, sinceMs: node.nowMs, invocation: newInvocation(node), loaded };
    node.runtime.set(key, { ...started, ...state });
  };
  const fail = (result: string, detail: string): OperationResult => {
    stand({ activeState: "failed", subState: "failed", result, crash, hasRun: result !== "resources" });
    return failed(detail);
  };

  if (conditionPaths.some((path) => !conditionHolds(node, path))) {
    stand({ hasRun: node.runtime.get(key)?.hasRun ?? false, skipped: true });
    forgetIfDone(node, key);
    return null;
  }

  const missing = environmentFiles.find((path) => !path.startsWith("-") && node.files.follow(path)?.type !== "file");
  if (missing !== undefined) return fail("resources", `Failed to load environment files: ${missing}`);

  const begins = type === "simple" || type === "exec" || type === "idle" || type === "";
  if (crash?.afterMs === 0 && !begins)
    return fail("exit-code", `Job for ${id} failed: its control process exited with error code.`);

  const turnsAtMs = crash === null ? null : node.nowMs + crash.afterMs;
  if (type !== "oneshot") stand({ activeState: "active", subState: subState(id), crash, turnsAtMs });
  else stand(remainAfterExit ? { activeState: "active", subState: "exited" } : {});
  forgetIfDone(node, key);
  return null;
}

/** Unloads an inactive unit that nothing refers to, as systemd does. */
function forgetIfDone(node: MemoryNode, key: string): void {
  const inactive = node.runtime.get(key)?.activeState === "inactive";
  if (inactive && !isReferenced(node, nameOf(key))) node.runtime.delete(key);
}

function conditionHolds(node: MemoryNode, written: string): boolean {
  const [, not, path = ""] = /^\|?(!?)(.*)$/.exec(written) ?? [];
  return (node.files.follow(path) !== undefined) === (not === "");
}

interface Startable {
  readonly id: string;
  readonly unit: LoadedUnit;
}

/**
 * Returns the definition that a start would use, after resetting a failed state. A loaded unit keeps its old definition
 * until a daemon-reload.
 */
function startable(node: MemoryNode, name: UnitName): Startable | NonNullable<OperationResult> {
  const found = findUnit(node, name);
  if (found === undefined) return noManager(name.user);

  const key = unitKey({ name: found.id, user: name.user });
  const runtime = node.runtime.get(key);
  if (runtime?.activeState === "failed") {
    node.runtime.set(key, { ...runtime, ...FINISHED });
    forgetIfDone(node, key);
  }

  const loaded = node.runtime.get(key)?.loaded;
  const known = loaded === undefined || loaded.digest === NO_UNIT_FILES ? undefined : loaded;
  if (known === undefined && found.kind === "masked") return masked(name);

  const unit = known ?? (found.kind === "found" ? found.unit : undefined);
  if (unit === undefined) return failed(`Unit ${name.name} not found.`);
  if (/@\.[a-z]+$/.test(found.id)) return failed(`Unit name ${name.name} is missing the instance name.`);
  if (unit.definition.incomplete) return failed(`Unit ${name.name} has a bad unit file setting.`);
  return { id: found.id, unit };
}

function subState(id: string): string {
  return SUB_STATES[id.slice(id.lastIndexOf(".") + 1)] ?? "active";
}

function nameOf(key: string): UnitName {
  const [user, name] = key.includes("//") ? key.split("//") : [null, key];
  return { name: name ?? "", user: user ?? null };
}

function failed(detail: string): NonNullable<OperationResult> {
  return { code: "unit-failed", detail };
}

function masked(name: UnitName): NonNullable<OperationResult> {
  return { code: "unit-masked", detail: `Unit ${name.name} is masked.` };
}

function noManager(user: string | null): NonNullable<OperationResult> {
  const detail = user === null ? "there is no systemd" : `Failed to connect to the bus of ${user}`;
  return { code: "manager-unreachable", detail };
}
