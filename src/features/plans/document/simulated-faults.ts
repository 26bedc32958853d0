import type { SimulatedFault } from "../../../model/node/simulated-machine.ts";

/** The faults to inject with `plan --simulate`. */
export interface SimulatedFaults {
  readonly faults: readonly SimulatedFault[];
  /** The zero-based wave after which the controller is killed, in any rollout. Null if it is never killed. */
  readonly killedAfterWave: number | null;
}

export const FAULT_HINT =
  'write, separated by commas: "NODE fails", "NODE fails at RESOURCE", "NODE unreachable", "NODE slow", "NODE drops link", "controller killed after wave N"';

/**
 * Parses the comma-separated phrases of `--simulate`, which {@link FAULT_HINT} lists. An empty string means no faults.
 */
export function parseFaults(text: string, nodes: ReadonlySet<string>): SimulatedFaults | { readonly problem: string } {
  const faults: SimulatedFault[] = [];
  let killedAfterWave: number | null = null;
  for (const phrase of text.split(",").map((part) => part.trim().replace(/\s+/g, " "))) {
    if (phrase === "") continue;

    const killed = /^controller killed after wave ([1-9]\d{0,3})$/.exec(phrase);
    if (killed !== null) {
      // Users number waves from 1.
      killedAfterWave = Number(killed[1]) - 1;
      continue;
    }

    const fault = nodeFault(phrase);
    if (fault === undefined) return { problem: `unknown fault "${phrase}"` };
    if (!nodes.has(fault.node)) return { problem: `there is no node ${fault.node}` };
    faults.push(fault);
  }
  return { faults, killedAfterWave };
}

function nodeFault(phrase: string): SimulatedFault | undefined {
  const [, node, what = "", resource] = /^(\S+) (fails|unreachable|slow|drops link)(?: at (.+))?$/.exec(phrase) ?? [];
  if (node === undefined) return undefined;
  if (what === "fails") return { kind: "fails", node, resource: resource ?? null };
  if (resource !== undefined) return undefined;
  return { kind: what === "drops link" ? "drops-link" : (what as "unreachable" | "slow"), node };
}
