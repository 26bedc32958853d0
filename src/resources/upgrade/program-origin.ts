import { parseJson } from "../../kit/parse-json.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import packageOf from "../../shell/functions/package-of.sh";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { UpgradeSpec } from "./upgrade-spec.ts";

const OWNING_PACKAGE = defineProbe({
  name: "owningpackage",
  script: `${packageOf}
for rc_key; do
  if rc_name=$(rc_package_of "$(readlink -f -- "$rc_key")"); then rc_answer "$rc_key" "$rc_name"; fi
done`,
  simulate: () => [],
});

export function packageQuery({ program }: UpgradeSpec): ProbeQuery {
  return { probe: OWNING_PACKAGE, key: program };
}

/** Returns a note if a package owns the program, because an upgrade refuses to replace such a file. */
export function packageOwnershipNotes(upgrade: UpgradeSpec, facts: NodeFacts): readonly string[] {
  return probeAnswerLines(packageQuery(upgrade), facts)
    .filter((name) => /^[\w.+-]{1,100}$/.test(name))
    .slice(0, 1)
    .map((name) => `${upgrade.program} belongs to the package ${name}`);
}

export function backupManifest({ parcel }: UpgradeSpec): string {
  return `${STATE_DIRECTORY}/upgrade-backup/${parcel}/forward/manifest.json`;
}

/** Returns the program's checksum from before the upgrade, or null if the node has no backup. */
export function checksumBeforeUpgrade(upgrade: UpgradeSpec, facts: NodeFacts): string | null {
  const bytes = facts.texts.get(backupManifest(upgrade));
  const manifest = bytes ? parseJson(new TextDecoder().decode(bytes)) : null;
  const sum: unknown =
    typeof manifest === "object" && manifest !== null ? Reflect.get(manifest, upgrade.program) : null;
  return typeof sum === "string" ? sum : null;
}
