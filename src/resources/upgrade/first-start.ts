import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Action, ResourceFinding } from "../contract.ts";
import { UPGRADE_ACTIONS } from "./actions.ts";
import { runtimeOf } from "./runtimes/index.ts";
import type { ActionName, UpgradeSpec } from "./upgrade-spec.ts";

/** Compares the files of a service that has not been started yet with the deployed upgrade. */
export function compareBeforeFirstStart(spec: UpgradeSpec, facts: NodeFacts): ResourceFinding | null {
  // Without a version to start from, the status lists every difference.
  const { obstacle, differs } = runtimeOf(spec.runtime).status({ ...spec, sources: null }, facts);
  const isMissing = obstacle === "no-service" || obstacle === "no-program";

  // A node that rollcall has not seen before may have a stopped service with old data, which needs its whole path.
  const isIdle = spec.isRebuilt === true && differs.includes("not-running");
  const reasons = isMissing
    ? ["program"]
    : differs.filter((differ) => isIdle && (differ === "program" || differ === "config"));
  if (reasons.length === 0 || (isMissing && isInstalled(spec, facts))) return null;
  return { verb: "install", severity: "drift", reasons, params: { to: spec.version, program: spec.program } };
}

function isInstalled({ program, artifacts, configs }: UpgradeSpec, { paths }: NodeFacts): boolean {
  const sumOf = (path: string) => paths.get(path)?.found?.sha256;
  return (
    artifacts.some(({ sha256 }) => sha256 === sumOf(program)) &&
    configs.every(({ path, content }) => sumOf(path) === content.sha256)
  );
}

const FILE_ACTIONS: readonly ActionName[] = [
  "backup_state",
  "acquire_artifact",
  "verify_artifact",
  "install_artifact",
  "write_configs",
];

/** Returns the actions that put an upgrade's files in place. The role starts the service, and undoes its own files. */
export function actionsBeforeFirstStart(spec: UpgradeSpec, facts: NodeFacts): readonly Action[] {
  const runtime = runtimeOf(spec.runtime);
  const forward: UpgradeSpec = {
    ...spec,
    direction: "forward",
    health: { ...spec.health, application: null, sync: null },
  };

  return FILE_ACTIONS.map((name) => {
    const { operations, timeoutMs } = UPGRADE_ACTIONS[name];
    return {
      name,
      operations: operations(runtime, forward),
      timeoutMs: Math.max(spec.timeouts[name] ?? 0, timeoutMs(runtime, forward, facts)),
      undo: name === "acquire_artifact" ? runtime.discard(forward) : [],
    };
  });
}
