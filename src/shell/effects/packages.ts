import type { PackageChange } from "../../model/node/node-effect.ts";
import type { EffectBlock } from "../block.ts";
import { packageWords } from "../functions/packages.ts";
import { words } from "../text.ts";

/** Does exactly what the reviewer saw, in one transaction. It removes nothing else and lifts no hold. */
export const changePackages: EffectBlock<"change-packages"> = ({ changes, reverts }) => {
  if (reverts) return `rc_my_revert_packages ${packageWords(changes)}`;
  const installs = changes.filter((change) => change.do === "install-package");
  const repair = installs.some((change) => change.repair) ? "repair" : "";
  return `rc_my_change_packages ${words(repair, String(installs[0]?.recommends ?? ""))} ${packageWords(changes)}`;
};

export function changePackage(change: PackageChange): string {
  return changePackages({ do: "change-packages", changes: [change], reverts: false });
}
