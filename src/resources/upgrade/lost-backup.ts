import type { NodeFacts } from "../../model/node/node-facts.ts";
import { checksumBeforeUpgrade } from "./program-origin.ts";
import type { UpgradeSpec } from "./upgrade-spec.ts";

/**
 * Returns the upgrade that rolls a node back without a backup of its previous version, by installing that version from
 * its source. Returns null if the backup has it, or if nothing says what the program and the configs were.
 */
export function reinstallOfPrevious(upgrade: UpgradeSpec, facts: NodeFacts): UpgradeSpec | null {
  const { direction, previous, parcel } = upgrade;
  if (direction !== "back" || previous?.files === undefined) return null;
  if (previous.isInBackup && checksumBeforeUpgrade(upgrade, facts) !== null) return null;

  const isEdited = upgrade.configs.some(({ path, content }) => facts.paths.get(path)?.found?.sha256 !== content.sha256);
  if (isEdited && upgrade.overwritesEdits !== true) return null;

  // The copy of the version that is rolled back must not pass for the backup of either upgrade.
  return {
    ...upgrade,
    ...previous.files,
    version: previous.version,
    parcel: `${parcel}+reinstall`,
    direction: "forward",
    sources: null,
  };
}
