import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { newRunId, systemClock } from "../../src/adapters/system/system-clock.ts";
import { loadDesired } from "../../src/desired/load-desired.ts";
import { type NodeWork, nodeWork } from "../../src/engine/node/node-work.ts";
import type { RunContext } from "../../src/engine/node/run-context.ts";
import { type CheckResult, checkNodes } from "../../src/engine/run/check.ts";
import type { DriftItem } from "../../src/model/node/drift-item.ts";
import type { Transport } from "../../src/ports/transport.ts";
import type { SecretValues } from "../../src/resources/contract.ts";
import { textFiles } from "../support/desired/text-files.ts";
import { givenSecrets } from "../support/engine/given-secrets.ts";
import { applyWorks } from "../support/engine/run/apply-works.ts";
import type { FleetNode } from "./fleet-node.ts";

/** A small base role that uses only packages from the test fleet's own apt repository. */
export const BASE_ROLE = `role: host
version: 1
description: The base of the test fleet.
resources:
  - { type: package, name: demo-tool, version: "1.10" }
  - { type: file, path: /etc/fleet.conf, content: "base\\n" }
`;

/** The example role from the sample fleet. */
export const GYRUM_PROBER = readFileSync(
  new URL("../fixtures/sample-fleet/host-roles/gyrum-prober.yaml", import.meta.url),
  "utf8",
);

/**
 * Builds the engine's input for real nodes with the given roles, or only the `listed` ones. All roles must be valid.
 */
export function fleetWorks(
  nodes: readonly FleetNode[],
  roles: Readonly<Record<string, string>>,
  secrets: SecretValues = givenSecrets(),
  listed: readonly string[] = Object.keys(roles).filter((role) => role !== "host"),
  /** Extra YAML for each node's file. */
  more = "",
): NodeWork[] {
  const files: Record<string, string | Uint8Array> = {
    "roster/fleet.yaml":
      "version: 3\ncounters: written\ngeneration: 1\ndefaults: { user: ops, step_timeout: 60s }\nrollout: { health_wait: 300ms }\nsecrets: { env: [T] }\n",
  };
  for (const [role, text] of Object.entries(roles)) files[`host-roles/${role}.yaml`] = text;
  for (const node of nodes) {
    files[`roster/nodes/${node.name}.yaml`] =
      `name: ${node.name}\nclass: test\naddress: ${node.address}\nport: ${node.port}\nroles: [${listed.join(", ")}]\n${more}`;
  }
  const { state, diagnostics } = loadDesired(textFiles(files));
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  if (state === null) throw new Error("no state");
  return state.nodes.map((node) => nodeWork(state, node, null, secrets));
}

function runContext(transport: Transport): RunContext {
  const progress = { event: () => {}, end: () => {} };
  const runId = newRunId(systemClock.now());
  return { runId, transport, secrets: givenSecrets(), clock: systemClock, progress, parallel: 10 };
}

export function checkFleet(works: readonly NodeWork[], transport: Transport): Promise<CheckResult> {
  return checkNodes(works, runContext(transport));
}

export function applyFleet(works: readonly NodeWork[], transport: Transport): Promise<CheckResult> {
  return applyWorks(works, runContext(transport));
}

/** Formats each item as `role verb id` for readable assertions. */
export function itemLines(items: readonly DriftItem[]): string[] {
  return items.map(({ role, action_to_apply, resource }) => `${role} ${action_to_apply.verb} ${resource.id}`);
}
