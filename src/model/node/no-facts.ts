import type { NodeFacts } from "./node-facts.ts";

/** The facts of a node that has not been asked anything. */
export const NO_FACTS: NodeFacts = {
  identity: { machineId: null, bootId: null, rebootRequired: false, kernel: "", has: new Set(), fetchesNothing: null },
  packages: new Map(),
  paths: new Map(),
  units: new Map(),
  texts: new Map(),
  checks: new Map(),
  terminals: null,
  pending: new Map(),
  fence: null,
  authority: null,
  busy: false,
  lastRun: null,
  undone: new Map(),
  owned: { resources: [], rejected: 0 },
};
