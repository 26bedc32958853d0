import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";

/** One test case: a node's initial state, its declared resources and the expected results. */
export interface LoopCase {
  readonly name: string;
  /** A script that runs as root on the node first. */
  readonly given?: string;
  /** The resources of the node's role. */
  readonly resources: readonly Record<string, unknown>[];
  /** The expected items of the first check, as `brief` formats them. */
  readonly check: readonly string[];
  /** The expected outcome of the apply. The default is `converged`. */
  readonly outcome?: string;
  /** Text that the outcome's message must contain. */
  readonly says?: string;
  /** The expected items of the last check. The default is none. */
  readonly left?: readonly string[];
  /** A script that runs as root on the node at the end. `prints` is its expected output. */
  readonly then?: string;
  readonly prints?: string;
}

/** All cases of test/support/embedded/cases, each with the name of its node. */
export function readLoopCases(): (LoopCase & { readonly node: string })[] {
  const directory = new URL("cases/", import.meta.url);
  return readdirSync(directory).flatMap((file) => {
    const cases = parse(readFileSync(new URL(file, directory), "utf8")) as LoopCase[];
    const stem = file.replace(/\.yaml$/, "");
    return cases.map((one, index) => ({ ...one, node: `${stem}-${String(index + 1).padStart(2, "0")}` }));
  });
}

/** Writes a fleet repository with one node and one role per case, both named after the node. */
export function writeCaseRepository(cases: readonly (LoopCase & { readonly node: string })[]): string {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-cases-"));
  const put = (file: string, value: unknown) =>
    writeFileSync(join(directory, file), stringify(value, { lineWidth: 0 }));
  for (const name of ["roster/nodes", "host-roles"]) mkdirSync(join(directory, name), { recursive: true });
  put("roster/fleet.yaml", { version: 3, counters: "written", generation: 1, rollout: { health_wait: "50ms" } });
  put("host-roles/host.yaml", { role: "host", version: 1, description: "Nothing.", resources: [] });
  for (const { node, name, resources } of cases) {
    put(`roster/nodes/${node}.yaml`, { name: node, class: "case", os: "linux", address: "192.0.2.1", roles: [node] });
    put(`host-roles/${node}.yaml`, { role: node, version: 1, description: name, resources });
  }
  return directory;
}
