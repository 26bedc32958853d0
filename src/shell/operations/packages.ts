import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { PackageChange } from "../../model/node/node-operation.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import * as simulatedFiles from "../../simulation/files/file-operations.ts";
import * as simulatedPackages from "../../simulation/packages/packages.ts";
import type { OperationBlock } from "../block.ts";
import { PACKAGE_FUNCTIONS, packageShellArguments } from "../functions/packages.ts";
import { STEP_FUNCTIONS } from "../functions/steps.ts";
import { UNIT_FUNCTIONS } from "../functions/units.ts";
import { PATCH_FUNCTIONS, patchPackages } from "../parcels/patch.ts";
import { quoteWords } from "../text.ts";
import type { OperationDefinitions, RollbackStep } from "./contract.ts";

/**
 * Renders package changes as one transaction that does only what the plan showed: it removes no other package and lifts
 * no hold.
 */
const changePackages: OperationBlock<"change-packages"> = ({ changes, reverts }) => {
  if (reverts) return `rc_my_revert_packages ${packageShellArguments(changes)}`;
  const installs = changes.filter((change) => change.do === "install-package");
  const repair = installs.some((change) => change.repair) ? "repair" : "";
  return `rc_my_change_packages ${quoteWords(repair, String(installs[0]?.recommends ?? ""))} ${packageShellArguments(changes)}`;
};

function changePackage(change: PackageChange): string {
  return changePackages({ do: "change-packages", changes: [change], reverts: false });
}

function packagesBefore(done: readonly PackageChange[], facts: NodeFacts): readonly RollbackStep[] {
  const changes = done.map(({ name }) => packageBefore(name, facts));
  return [{ phase: "package", operation: { do: "change-packages", changes, reverts: true } }];
}

function packageBefore(name: string, facts: NodeFacts): PackageChange {
  const [plain = name, named] = name.split(":");
  const was = (facts.packages.get(name) ?? facts.packages.get(plain))?.instances.find(
    ({ status, native, architecture }) =>
      status === "installed" && (named === undefined ? native : [named, "all"].includes(architecture)),
  );
  if (was === undefined) return { do: "remove-package", name };
  return { do: "install-package", name, version: was.version, repair: false };
}

export const PACKAGE_OPERATIONS = {
  "install-package": {
    shell: changePackage,
    functions: [PACKAGE_FUNCTIONS],
    simulate: simulatedPackages.installPackage,
    inverse: (operation, facts) => packagesBefore([operation], facts),
    runsProgram: true,
    mayStartServices: true,
    flush: "after-package-scripts",
  },
  "remove-package": {
    shell: changePackage,
    functions: [PACKAGE_FUNCTIONS],
    simulate: (node, { name }) => simulatedPackages.removePackage(node, name),
    inverse: (operation, facts) => packagesBefore([operation], facts),
    runsProgram: true,
    mayStartServices: true,
    flush: "after-package-scripts",
  },
  "change-packages": {
    shell: changePackages,
    functions: [PACKAGE_FUNCTIONS],
    simulate: simulatedPackages.changePackages,
    inverse: ({ changes }, facts) => packagesBefore(changes, facts),
    runsProgram: true,
    mayStartServices: true,
    flush: "after-package-scripts",
  },
  "patch-packages": {
    shell: patchPackages,
    functions: [PACKAGE_FUNCTIONS, UNIT_FUNCTIONS, STEP_FUNCTIONS, PATCH_FUNCTIONS],
    simulate: (node, { receipt }) => {
      const inventory = [...node.packages.values()].map(({ name, version }) => `${name}=${version}\n`);
      simulatedFiles.putFile(node, `${STATE_DIRECTORY}/${receipt}/after`, inventory.join(""));
      simulatedFiles.putFile(node, `${STATE_DIRECTORY}/${receipt}/done`, "simulated\n");
      return null;
    },
    inverse: () => "installs updates",
    mayStartServices: true,
    flush: "after-package-scripts",
  },
} satisfies Partial<OperationDefinitions>;
