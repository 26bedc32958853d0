import {
  commandSchema,
  groupSchema,
  patchSchema,
  registrationSchema,
  upgradeSchema,
} from "../../../desired/schema/parcel.ts";
import { profileSchema } from "../../../desired/schema/profile.ts";
import { fileFields } from "../../../desired/schema/resource-fields.ts";
import { STEP_GATES, TARGET_GATES } from "../../../registration/index.ts";
import { resourceType } from "../../../resources/index.ts";
import { exampleFile } from "../../roster/init/example-files.ts";
import { fieldTable, inlineCode, markdownTable } from "./docs-table.ts";
import { reasonRow } from "./resource-pages.ts";

const TYPES = ["upgrade", "upgrade_config"] as const;

/** Generates the reference pages for parcels and upgrades, keyed by file name. */
export function parcelPages(): ReadonlyMap<string, string> {
  return new Map([
    ["parcel-keys.md", page()],
    ["upgrade-keys.md", upgradePage()],
  ]);
}

function gateTable(): string {
  const rows = [...TARGET_GATES, ...STEP_GATES].map(({ name, blocks, overrideFlag: flag }) => [
    inlineCode(name),
    blocks,
    flag === null ? "–" : inlineCode(flag),
  ]);
  return markdownTable(["Check", "What it blocks", "Override"], rows);
}

function page(): string {
  return `<!-- Generated from src/desired/schema/parcel.ts by \`npm run docs\`; a test keeps it fresh. -->

# Keys of a parcel

[Parcels](../guides/parcels.md) shows how one is written. An upgrade has [keys of its own](upgrade-keys.md). JSON Schema for editors: [\`schemas/parcel.json\`](../../schemas/parcel.json).

## parcel.yaml

${fieldTable(fileFields(commandSchema))}

${exampleFile("parcels/2026-11-utc/parcel.yaml")}

## parcel.yaml with \`kind: patch\`

${fieldTable(fileFields(patchSchema))}

${markdownTable(["severity", "reason", "when"], resourceType("patch").docs.reasons.map(reasonRow))}

## Registration checks

${gateTable()}

## registration.yaml

\`rollcall parcel register\` writes it.

${fieldTable(fileFields(registrationSchema))}
`;
}

function upgradePage(): string {
  return `<!-- Generated from src/desired/schema/ by \`npm run docs\`; a test keeps it fresh. -->

# Keys of an upgrade

[Upgrades](../guides/upgrades.md) shows how one is done. JSON Schemas for editors: [\`schemas/parcel.json\`](../../schemas/parcel.json),
[\`schemas/profile.json\`](../../schemas/profile.json).

## roster/profiles/NAME.yaml

${fieldTable(fileFields(profileSchema))}

${exampleFile("roster/profiles/api.yaml")}

## parcel.yaml with \`kind: upgrade\`

${fieldTable(fileFields(upgradeSchema))}

${exampleFile("parcels/api-v1.5.0/parcel.yaml")}

## parcel.yaml with \`kind: group\`

${fieldTable(fileFields(groupSchema))}

## Reported differences

${markdownTable(
  ["severity", "reason", "when"],
  TYPES.flatMap((type) => resourceType(type).docs.reasons.map(reasonRow)),
)}
`;
}
