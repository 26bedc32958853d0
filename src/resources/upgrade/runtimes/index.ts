import type { RuntimeSettings } from "../upgrade-spec.ts";
import type { Runtime } from "./contract.ts";
import { docker } from "./docker.ts";
import { systemd } from "./systemd.ts";

/** What a profile's `runtime:` may be. */
export const RUNTIMES: readonly [Runtime, ...Runtime[]] = [systemd, docker];

/** Of settings that came out of the schema. */
export function runtimeOf({ type }: RuntimeSettings): Runtime {
  const runtime = RUNTIMES.find((one) => one.type === type);
  if (runtime === undefined) throw new Error(`runtime ${type} is not in the catalogue`);
  return runtime;
}
