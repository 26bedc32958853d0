import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { PACKAGE_FUNCTIONS } from "../../shell/functions/packages.ts";
import type { OperationRollback } from "../../shell/operations/contract.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { quote } from "../../shell/text.ts";
import { packageNameWithoutArchitecture } from "../../simulation/packages/packages.ts";

interface PackageOptions {
  readonly name: string;
  readonly state: "present" | "absent";
  readonly hold?: boolean | undefined;
  readonly purge?: boolean | undefined;
}

/**
 * Wraps a package change with its `hold` and `purge` operations. A declared hold is lifted during the change. Neither
 * option applies to rpm.
 */
export function withHoldAndPurge(
  { name, state, hold, purge }: PackageOptions,
  change: readonly NodeOperation[],
  facts: NodeFacts,
): readonly NodeOperation[] {
  if (!facts.identity.has.has("dpkg")) return change;
  const isHeld = facts.packages.get(name)?.instances.some(({ want }) => want === "hold") === true;
  return [
    ...(hold !== undefined && isHeld ? [setHold({ name, hold: false })] : []),
    ...change,
    ...(hold === true && state === "present" ? [setHold({ name, hold })] : []),
    ...(purge === true ? [purgePackage({ name })] : []),
  ];
}

const setHold = defineOperation<{ readonly name: string; readonly hold: boolean }>("set-hold", {
  shell: ({ name, hold }) =>
    `${hold ? "" : `! rc_my_held ${quote(name)} || `}rc_my_unlocked rc_timed apt-mark ${hold ? "hold" : "unhold"} ${quote(name)}`,
  functions: [PACKAGE_FUNCTIONS],
  simulate: (node, { name, hold }) => {
    for (const [key, pkg] of node.packages)
      if (pkg.name === packageNameWithoutArchitecture(name))
        node.packages.set(key, { ...pkg, want: hold ? "hold" : "install" });
    return null;
  },
  inverse: ({ name, hold }): OperationRollback => [{ phase: "package", operation: setHold({ name, hold: !hold }) }],
});

const purgePackage = defineOperation<{ readonly name: string }>("purge-package", {
  shell: ({ name }) => `rc_my_unattended\nrc_my_unlocked rc_timed dpkg --purge ${quote(name)}`,
  functions: [PACKAGE_FUNCTIONS],
  simulate: (node, { name }) => {
    for (const [key, pkg] of node.packages)
      if (pkg.name === packageNameWithoutArchitecture(name)) node.packages.delete(key);
    return null;
  },
  inverse: () => "purges a package",
  runsProgram: true,
});
