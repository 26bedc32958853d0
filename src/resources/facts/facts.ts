import * as z from "zod";
import { formatCommand } from "../../model/next-step.ts";
import type { FactName, Facts } from "../../model/node/declared-facts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { MACHINE_FACTS, machineFacts } from "../../shell/machine-facts.ts";
import type { ResourceType } from "../resource-type.ts";

interface FactsSpec {
  readonly type: "facts";
  readonly id: string;
  /** The facts that the role's templates read, with their values from the roster. */
  readonly stated: Facts;
}

/** The facts that identify the system. A role rendered with a wrong value for any of them must not be applied. */
const BINDING: ReadonlySet<string> = new Set(["os_family", "distribution", "release", "codename", "architecture"]);

export const factsType: ResourceType<FactsSpec> = {
  type: "facts",
  summary: "The facts that a role was rendered with.",
  query: "/etc/os-release, uname, addresses, processors and memory",
  docs: {
    example: "facts: { os_family: debian }",
    verbs: [],
    reasons: [
      {
        codes: ["wrong-system"],
        severity: "error",
        means:
          "The machine's OS or architecture contradicts a fact that the role uses. Run `rollcall node facts --write`.",
      },
      {
        codes: ["stale-fact"],
        severity: "warn",
        means: "Another fact that the role uses has changed. Run `rollcall node facts --write`.",
      },
    ],
  },
  // This type is generated from the facts that templates read, and cannot be declared in a manifest.
  schema: z.custom<FactsSpec>(() => false),
  problems: () => [],
  writes: () => [],
  assets: () => [],
  stands: () => true,
  removal: () => null,
  queries: () => MACHINE_FACTS,
  observe: ({ spec }, facts) => contradicted(spec, facts),
  compare({ spec }, facts) {
    const found = contradicted(spec, facts);
    const names = Object.keys(found);
    if (names.length === 0) return null;

    const isWrong = names.some((name) => BINDING.has(name));
    const detail = `the machine has ${Object.entries(found)
      .map((fact) => fact.join(" "))
      .join(", ")}; update the roster: ${formatCommand("node facts", "--write")}`;

    return {
      verb: "noop",
      severity: isWrong ? "error" : "warn",
      reasons: [isWrong ? "wrong-system" : "stale-fact"],
      params: { detail },
    };
  },
  actions: () => [],
  sequence: { guards: true },
};

function contradicted({ stated }: FactsSpec, facts: NodeFacts): Facts {
  const found = Object.entries(machineFacts(facts));
  return Object.fromEntries(found.filter(([name, value]) => (stated[name as FactName] ?? value) !== value));
}
