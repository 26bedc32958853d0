import {
  type EditedYamlText,
  formatYamlString,
  parseYamlRoot,
  removeKey,
  setScalar,
  setYamlMapEntry,
} from "../../desired/edit/yaml-text.ts";
import type { PayloadFile, Registration } from "../../desired/parcels/parcel.ts";
import { commandSchema } from "../../desired/schema/parcel.ts";

/** The values that `register` can write into parcel.yaml. A null field is left unchanged. */
export interface ManifestChanges {
  readonly canary: string | null;
  readonly concurrent: boolean | null;
  readonly risk: "risky" | "safe" | null;
}

const ORDER = Object.keys(commandSchema.shape);

/**
 * Returns the text of parcel.yaml as it will be signed, with the changes applied and the hash of every payload file.
 */
export function registeredManifest(
  text: string,
  { canary, concurrent, risk }: ManifestChanges,
  payload: readonly PayloadFile[],
): EditedYamlText {
  const edits: ((text: string) => EditedYamlText)[] = [
    (old) => (risk === null ? old : setScalar(old, "risk", risk, ORDER)),
    (old) => (canary === null ? old : setYamlMapEntry(old, "waves", "canary", canary, ORDER)),
    (old) => (concurrent === null ? old : setYamlMapEntry(old, "waves", "concurrent", String(concurrent), ORDER)),
    (old) => withPayload(old, payload),
  ];
  return edits.reduce<EditedYamlText>((sofar, edit) => (sofar === null ? null : edit(sofar)), text);
}

/** Regenerates the `payload` map at the end of the manifest, with one line per file. */
function withPayload(text: string, payload: readonly PayloadFile[]): EditedYamlText {
  // A flow-style manifest cannot have block lines appended.
  if (payload.length > 0 && parseYamlRoot(text)?.flow === true) return null;
  const rest = removeKey(text, "payload");
  if (rest === null || payload.length === 0) return rest;
  const lines = payload.map(({ name, content }) => `  ${formatYamlString(name)}: sha256:${content.sha256}\n`);
  return `${rest.replace(/\n*$/, "\n")}payload:\n${lines.join("")}`;
}

export function registrationText({ version, generation, by, at, targets, escapes }: Registration): string {
  const bypassed = escapes.map(
    ({ gate, reason, by: who }) =>
      `  - { gate: ${formatYamlString(gate)}, reason: ${formatYamlString(reason)}, by: ${formatYamlString(who)} }\n`,
  );
  return [
    "# Written by `rollcall parcel register`.\n",
    version === undefined ? "" : `version: ${version}\n`,
    `generation: ${generation}\nby: ${formatYamlString(by)}\nat: ${formatYamlString(at)}\n`,
    `targets:\n${targets.map((name) => `  - ${formatYamlString(name)}\n`).join("")}`,
    bypassed.length === 0 ? "" : `escapes:\n${bypassed.join("")}`,
  ].join("");
}
