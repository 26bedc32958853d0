import { readdirSync, readFileSync } from "node:fs";
import { parse } from "yaml";
import { z } from "zod";

/** One testable requirement from a source document. */
export interface Row {
  /** For example, `host-state/4.verb-install`. */
  readonly id: string;
  readonly section: string;
  /** The feature that the requirement depends on. */
  readonly capability: string;
  readonly requirement: string;
}

const documentSchema = z.record(
  z.string().regex(/^\d+ \S/),
  z.partialRecord(
    z.enum(["roles", "parcels", "upgrades", "components", "agents", "bootstrap"]),
    z.record(z.string().regex(/^[a-z0-9-]+$/), z.string().min(1)),
  ),
);

export function readRows(): readonly Row[] {
  const directory = "test/conformance";
  return readdirSync(directory)
    .filter((file) => file.endsWith(".yaml") && file !== "departures.yaml")
    .flatMap((file) => {
      const document = documentSchema.parse(parse(readFileSync(`${directory}/${file}`, "utf8")));
      return Object.entries(document).flatMap(([section, capabilities]) =>
        Object.entries(capabilities).flatMap(([capability, rows]) =>
          Object.entries(rows).map(([row, requirement]) => {
            const id = `${file.replace(".yaml", "")}/${section.split(" ")[0]}.${row}`;
            return { id, section, capability, requirement };
          }),
        ),
      );
    });
}
