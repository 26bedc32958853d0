import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type Probe, type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import AUTOMATIC_PACKAGES from "../../shell/functions/automatic-packages.sh";
import { PACKAGE_FUNCTIONS } from "../../shell/functions/packages.ts";
import { defineOperation, type OperationRollback } from "../../shell/operations/contract.ts";
import { quote } from "../../shell/text.ts";
import type { CompareContext, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { warningFinding } from "../not-in-force.ts";

const AUTOMATIC: Probe = {
  name: "automatic",
  script: `${AUTOMATIC_PACKAGES}
for rc_key in $(rc_my_automatic_among "$@"); do rc_answer "$rc_key" automatic; done`,
};

export function automaticQuery(name: string): ProbeQuery {
  return { probe: AUTOMATIC, key: name };
}

/** Returns whether apt has installed a package as a dependency, so that `autoremove` may remove it. */
export function isAutomatic(name: string, facts: NodeFacts): boolean {
  const isInstalled = facts.packages.get(name)?.instances.some(({ status }) => status === "installed") === true;
  return isInstalled && probeAnswerLines(automaticQuery(name), facts).length > 0;
}

/** Earlier releases left the mark alone, so a role that is already applied only gets a warning. */
export function compareMark(name: string, facts: NodeFacts, { isApplied }: CompareContext): ResourceFinding | null {
  if (!isAutomatic(name, facts)) return null;
  return isApplied === false
    ? driftFinding("write", ["automatic"], { name })
    : warningFinding(
        "automatic",
        "apt-get autoremove may remove it; the next change of the role marks it as manually installed",
      );
}

export const setMark = defineOperation<{ readonly name: string; readonly mark: "manual" | "auto" }>(
  "set-package-mark",
  {
    shell: ({ name, mark }) => `rc_my_unlocked rc_timed apt-mark ${mark} ${quote(name)}`,
    functions: [PACKAGE_FUNCTIONS],
    // A simulated node has no marks.
    simulate: () => null,
    inverse: ({ name, mark }): OperationRollback => [
      { phase: "package", operation: setMark({ name, mark: mark === "manual" ? "auto" : "manual" }) },
    ],
  },
);
