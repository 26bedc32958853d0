import { fingerprint } from "../../../kit/ssh/public-key.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { ScannedKey } from "../../../ports/host-key-scanner.ts";

export type NodeScan = ScannedKey & { readonly node: string; readonly address: string; readonly port: number };

/** Renders the fingerprints that a scan collected, and the nodes that it did not reach. */
export function scannedKeyLines(scans: readonly NodeScan[], paint: Paint): readonly string[] {
  const found = scans.flatMap((scan) =>
    "key" in scan ? `  ${scan.node}  ${escapeUnprintable(scan.key.type)} ${fingerprint(scan.key)}` : [],
  );
  const failed = scans.flatMap((scan) =>
    "error" in scan ? `${paint.red("not scanned")} ${scan.node}: ${escapeUnprintable(scan.error)}` : [],
  );
  const heading =
    "These host keys are trusted on first use. Compare them with the machines' consoles before you merge:";
  return [...(found.length === 0 ? [] : [heading, ...found]), ...failed];
}
