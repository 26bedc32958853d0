import { PLAIN } from "../../../src/output/text/colour.ts";
import { secretPathOf } from "./world/declared.ts";
import { hasSecretPart } from "./world/secret-values.ts";
import type { World } from "./world/world.ts";

/**
 * Checks the secrecy law after a command: no part of a current or earlier value of the secret is in its output or in
 * observed state, and other accounts of a node cannot read it.
 * Returns a line for each violation.
 */
export function leaks({ told, refs, nodes, declared }: World): string[] {
  const result = told?.result;
  const places = [
    ["the summary", result?.text({ ...PLAIN, isBrief: true }) ?? ""],
    ["the output", result?.text(PLAIN) ?? ""],
    ["the JSON output", JSON.stringify(result?.document ?? null)],
    ...[refs.observed, refs.live].flatMap(({ files }) => [...files.values()].map((text) => ["observed state", text])),
  ];
  const printed = places.flatMap(([place, text]) => (hasSecretPart(text) ? `a secret is in ${place}` : []));
  const readable = [...nodes].flatMap(([name, { files }]) =>
    Object.keys(declared.roles).flatMap((role) => {
      const { mode = "0600", group = "root" } = files.get(secretPathOf(role)) ?? {};
      return mode.endsWith(group === "root" ? "0" : "00") ? [] : `others can read the secret on ${name}`;
    }),
  );
  return [...new Set([...printed, ...readable])];
}
