import { plural } from "../../kit/text.ts";
import { EARLY_EXITS, LEAST_RUN_SECONDS, MOST_CRASHES } from "./crash-watch.ts";
import { buildHashOf } from "./image-build.ts";
import type { StackFacts } from "./stack-facts.ts";

/** All containers of a node, whoever has started them. No decision about a change reads these. */
export interface ContainerStates {
  readonly engine: StackFacts["engine"];
  readonly containers: readonly ContainerState[];
}

export interface ContainerState {
  readonly name: string;
  /** `STACK/SERVICE`, or null if it is no regular container of a Compose project. */
  readonly service: string | null;
  readonly image: string;
  /** The engine's word, such as `running`, `restarting` or `exited`. */
  readonly status: string;
  readonly health: string | null;
  readonly restarts: number;
  readonly exitCode: number;
  /** Why the engine could not start it, or why the kernel has killed it. */
  readonly cause: string | null;
  /** The milliseconds since it started or ended, by the node's clock. */
  readonly ageMs: number | null;
  /** How long its last run took, or null while it runs. */
  readonly lastRunMs: number | null;
}

export const OUT_OF_MEMORY = "out of memory";

/** Returns the cause within an error of the engine. The rest can quote a command, a variable or a share's password. */
export function extractEngineCause(error: string): string {
  const unquoted = error.slice(0, 4000).replace(/"(\\.|[^"\\])*"/g, "…");
  const clauses = unquoted.split(": ").filter((clause) => clause.trim() !== "unknown");
  const cause = (clauses.at(-1) ?? "")
    .replace(/\S*=.*/s, "…")
    .trim()
    .slice(0, 200);

  const [, address] = /(?:bind|listen)[\w ]{0,30} ((?:[\d.]{7,15}|\[[\da-f:]+\]):\d+)/i.exec(unquoted) ?? [];
  return address === undefined ? cause : `${cause} (${address})`;
}

/** Completes a sentence about a container that does not work, or returns null if it does. */
export function describeContainerFault(container: ContainerState): string | null {
  const { status, health, exitCode, restarts, cause, ageMs } = container;
  const because = cause === null ? "" : `: ${cause}`;
  if (cause !== null && cause !== OUT_OF_MEMORY) return `could not start${because}`;
  if (status === "exited") return `exited with status ${exitCode}${because}`;
  if (status === "created") return "has not started";
  if (status === "restarting" && exitCode !== 0) return `keeps crashing with status ${exitCode}${because}`;
  if (status === "restarting") return endsAtOnce(container) ? EARLY_EXITS : null;
  if (status !== "running") return `is ${status}${because}`;
  if (health === "unhealthy") return "fails its health check";

  // Docker itself counts a start as successful after ten seconds.
  const isBetweenCrashes = restarts >= 3 && ageMs !== null && ageMs < 10_000;
  return isBetweenCrashes ? `keeps restarting, ${plural(restarts, "time")} so far` : null;
}

/** A worker may end with status 0 on purpose, but not before it has done anything. */
function endsAtOnce({ restarts, lastRunMs }: ContainerState): boolean {
  return restarts >= MOST_CRASHES && lastRunMs !== null && lastRunMs < LEAST_RUN_SECONDS * 1000;
}

/** Returns what tells the versions of an image apart: its tag, or the start of its hash. */
export function formatImageTag(image: string): string {
  const [name = "", digest] = image.split(/(?:^|@)sha256:/);
  const tag = buildHashOf(image) ?? /:([^/:]+)$/.exec(name)?.[1] ?? digest ?? "latest";
  return tag.replace(/[0-9a-f]{40,}/, (hash) => hash.slice(0, 12));
}
