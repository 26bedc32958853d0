import type { Paint } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { describeSnapshot } from "./choose-snapshot.ts";
import type { ExtractedData } from "./extract-snapshots.ts";

export interface ExtractionView {
  readonly node: string;
  readonly into: string;
  readonly path: string | null;
  readonly isDryRun: boolean;
  readonly data: readonly ExtractedData[];
}

export function renderExtraction({ node, into, path, isDryRun, data }: ExtractionView, paint: Paint): string {
  const title = `${isDryRun ? "would extract" : "extracted"} ${path === null ? "" : `${path} `}to ${into} on ${node}`;
  const places = data.filter(({ path }) => path.startsWith("/")).map(({ path }) => escapeUnprintable(into + path));
  const where = places.length === 1 ? `It is at ${places[0]}` : "The files are there under their paths on the node";
  const lines = [
    paint.bold(escapeUnprintable(title)),
    ...data.map(({ name, snapshot }) => `  ${name}: ${describeSnapshot(snapshot)}`),
    "",
    isDryRun
      ? "dry run: nothing was changed, and the directory was not checked"
      : `${where}, where only root has access. The live data is unchanged.`,
  ];
  return `${lines.join("\n")}\n`;
}
