import type { DesiredState, Node } from "../../src/desired/desired-state.ts";
import { sha256Hex } from "../../src/kit/digest.ts";
import { textContent } from "../../src/model/text-content.ts";
import { ownerOf, unitId } from "../../src/model/unit.ts";
import { resourceType } from "../../src/resources/index.ts";
import { CONTINUOUS_CONDUCT } from "../../src/units/continuous-conduct.ts";
import type { Conduct, UnitKind } from "../../src/units/contract.ts";
import { unitTarget } from "../../src/units/unit-target.ts";

/** A kind that the product does not have: a node with the var `note_x` gets its value as `/srv/x`, and runs what `run_x` says. */
export const NOTES: UnitKind = {
  name: "agent",
  releases: true,
  base: null,
  earlier: null,
  units: (state) =>
    namesIn(state.nodes).map((name) => {
      const nodes = having(name, state);
      const digest = digestOf(name, state);
      const { parallel, failureThreshold, onFailure } = state.fleet.rollout;
      return {
        ...{ id: idOf(name), kind: "agent", title: "A note", version: null, digest, spec: digest },
        ...{
          secrets: [],
          requires: [],
          ...CONTINUOUS_CONDUCT,
          onFailure,
          confirmWaitMs: 180_000,
          enforced: true,
          risk: "risky",
          strategy: "waves",
        },
        onRelease: nodes.some(({ vars }) => vars[`remove_${name}`] !== undefined) ? "remove" : "keep",
        policy: { canary: null, concurrent: false, failureThreshold },
        pace: { parallel, interrupts: false, hours: null },
        targets: nodes.map((node) => unitTarget(node, "converge", sha256Hex(noteOf(name, node)))),
      };
    }),
  declarations: (state) =>
    namesIn(state.nodes).flatMap((name) =>
      having(name, state)
        .slice(0, 1)
        .map((node) => ({ ...conduct(name, node), version: null, digest: digestOf(name, state) })),
    ),
  assignments: (node, state) =>
    namesIn([node]).map((name) => ({
      ...{ ...conduct(name, node), unit: idOf(name), unitDigest: digestOf(name, state) },
      ...{ digest: sha256Hex(noteOf(name, node)), healthWaitMs: 0, registeredAt: null, isRefused: false },
    })),
};

const idOf = (name: string) => unitId("agent", `note-${name}`);

function namesIn(nodes: readonly Node[]): readonly string[] {
  const notes = nodes.flatMap(({ vars }) => Object.keys(vars)).filter((key) => key.startsWith("note_"));
  return [...new Set(notes)].sort().map((key) => key.slice("note_".length));
}

function having(name: string, { nodes }: DesiredState): readonly Node[] {
  return nodes.filter(({ vars }) => vars[`note_${name}`] !== undefined);
}

function noteOf(name: string, { vars }: Node): string {
  return JSON.stringify([vars[`note_${name}`], vars[`run_${name}`]]);
}

function digestOf(name: string, state: DesiredState): string {
  return sha256Hex([...new Set(having(name, state).map((node) => noteOf(name, node)))].join("\n"));
}

function conduct(name: string, { vars }: Node): Conduct {
  const content = vars[`note_${name}`] ?? "";
  const run = vars[`run_${name}`]?.toString();
  const owner = ownerOf(idOf(name));
  const file = resourceType("file").schema.parse({ type: "file", path: `/srv/${name}`, content });
  const command = { type: "command", run, creates: `/srv/${name}-${content}` };
  const commands = run === undefined ? [] : [resourceType("command").schema.parse(command)];
  const resources = [
    { role: owner, spec: file, content: textContent(content) },
    ...commands.map((spec) => ({ role: owner, spec, content: null })),
  ];
  const onRelease = vars[`remove_${name}`] === undefined ? "keep" : "remove";
  return { name: owner, mode: "enforce", requires: [], onRelease, resources };
}
