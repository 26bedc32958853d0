import { sha256Hex } from "../../kit/digest.ts";
import type { Fleet } from "../desired-state.ts";
import type { Parcel } from "./parcel.ts";

/**
 * Returns the text that a parcel's signature covers: the digests of the manifest and payload, their language, and the fleet id.
 * The fleet's home is omitted so that the repository can move.
 */
export function parcelTextToSign(
  { id, digest, files, registration }: Pick<Parcel, "id" | "digest" | "files" | "registration">,
  fleet: Fleet,
): string {
  const payload = files.map(({ name, content }) => `${content.sha256}  ${name}\n`).join("");
  const lines = [
    "rollcall parcel, version 1",
    `fleet ${fleet.identity?.id ?? "-"}`,
    `parcel ${id}`,
    `manifest sha256:${digest}`,
    `payload sha256:${sha256Hex(new TextEncoder().encode(payload))}`,
    ...(registration?.version === undefined ? [] : [`language ${registration.version}`]),
  ];
  return `${lines.join("\n")}\n`;
}

/**
 * Returns whether any of the given fleet settings requires the parcel to be signed. Callers pass old and new settings,
 * so a change cannot exempt itself.
 */
export function needsSignature(
  { risk }: Pick<Parcel, "risk">,
  fleets: readonly (Pick<Fleet, "signatures"> | undefined)[],
): boolean {
  return fleets.some(
    (fleet) => fleet?.signatures === "required" || (fleet?.signatures === "risky" && risk === "risky"),
  );
}
