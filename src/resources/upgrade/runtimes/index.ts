import type { RuntimeSettings } from "../upgrade-spec.ts";
import type { ServiceRuntime } from "./contract.ts";
import { docker } from "./docker.ts";
import { systemd } from "./systemd.ts";

/** The runtimes that a profile can choose with its `runtime` key. */
export const RUNTIMES: readonly [ServiceRuntime, ...ServiceRuntime[]] = [systemd, docker];

/** Returns the runtime for a profile's validated `runtime` settings. */
export function runtimeOf({ type }: RuntimeSettings): ServiceRuntime {
  const runtime = RUNTIMES.find((candidate) => candidate.type === type);
  if (runtime === undefined) throw new Error(`runtime ${type} is not in the catalogue`);
  return runtime;
}
