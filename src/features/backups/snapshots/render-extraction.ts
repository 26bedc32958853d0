import type { Snapshot } from "../../../model/data/snapshot.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { describeSnapshot } from "./choose-snapshot.ts";

export interface ExtractionView {
  readonly node: string;
  readonly into: string;
  readonly path: string | null;
  readonly isDryRun: boolean;
  readonly data: readonly { readonly name: string; readonly snapshot: Snapshot }[];
}

export function renderExtraction({ node, into, path, isDryRun, data }: ExtractionView, paint: Paint): string {
  const title = `${isDryRun ? "would extract" : "extracted"} ${path === null ? "" : `${path} `}to ${into} on ${node}`;
  const lines = [
    paint.bold(escapeUnprintable(title)),
    ...data.map(({ name, snapshot }) => `  ${name}: ${describeSnapshot(snapshot)}`),
    "",
    isDryRun
      ? "dry run: nothing was changed, and the directory was not checked"
      : "The files are there under their paths on the node, and only root can reach them. The live data is unchanged.",
  ];
  return `${lines.join("\n")}\n`;
}
