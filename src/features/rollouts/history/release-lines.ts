import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { alignColumns } from "../../../output/text/columns.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import { parseImage } from "../../../plan/unattended/version-edits.ts";

/** One release of a role in one stage. */
export interface ReleaseRow {
  /** Null in a fleet without stages. */
  readonly stage: string | null;
  readonly version: number | null;
  readonly commit: string;
  readonly pull_requests: readonly number[];
  /** The title of its last pull request, or else the subject of its commit. */
  readonly title: string;
  /** The commits of applications that `release` has brought, oldest first. */
  readonly builds: readonly { readonly application: string; readonly commit: string; readonly title: string }[];
  /** The images that differ from those of the release before. */
  readonly images: readonly { readonly service: string; readonly from: string; readonly to: string }[];
  readonly at: string;
  readonly state: string;
  /** Why it was rolled back, or null if it was not. */
  readonly reason: string | null;
  /** The nodes that run it. */
  readonly nodes: readonly string[];
  /** Those of them that may have only a part of it, or none. */
  readonly uncertain_nodes: readonly string[];
}

const MAX_TEXT = 72;

/** Renders a line for each release, and below it what people know it by. */
export function releaseLines(rows: readonly ReleaseRow[]): readonly string[] {
  const lines = alignColumns(
    rows.map(({ stage, version, commit, pull_requests, at, state, nodes, uncertain_nodes }) => [
      ...(stage === null ? [] : [stage]),
      version === null ? "" : `v${version}`,
      commit.slice(0, 12),
      pull_requests.map((number) => `#${number}`).join(" "),
      formatTimestamp(at),
      state.replace("-", " "),
      describeNodes(nodes, uncertain_nodes),
    ]),
  );
  return rows.flatMap(({ title, builds, images, reason }, index) => {
    const build = builds.at(-1);
    const name = build === undefined ? title : `${build.application}@${build.commit.slice(0, 12)} ${build.title}`;
    const words = [name, abbreviateList(images.map(describeImage)), reason === null ? "" : `rolled back: ${reason}`];
    const text = words
      .flatMap((word) => (word === "" ? [] : truncateText(escapeUnprintable(word), MAX_TEXT)))
      .join(" · ");
    return [lines[index] ?? "", ...(text === "" ? [] : [`  ${text}`])];
  });
}

function describeNodes(nodes: readonly string[], uncertain: readonly string[]): string {
  const certain = nodes.filter((node) => !uncertain.includes(node));
  return [
    ...(certain.length === 0 ? [] : [`runs on ${formatNodeNames(certain)}`]),
    ...(uncertain.length === 0 ? [] : [`may run on ${formatNodeNames(uncertain)}`]),
  ].join("; ");
}

/** Names only the tags if the repository is the same, as in `shop/app 1.4.1 → 1.4.2`. */
function describeImage({ service: id, from, to }: ReleaseRow["images"][number]): string {
  const service = id.replace(/^compose:/, "");
  const before = parseImage(from);
  const after = parseImage(to);
  const isNewTag = before.repository === after.repository && before.tag !== after.tag;
  return isNewTag ? `${service} ${before.tag || "latest"} → ${after.tag || "latest"}` : `${service} → ${to}`;
}
