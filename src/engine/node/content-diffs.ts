import { sha256Hex } from "../../kit/digest.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { ContentComparison, ContentDiff } from "../../model/node/content-diff.ts";
import { MAX_TEXT_BYTES, NO_QUERIES } from "../../model/node/node-query.ts";
import { type ComparableContent, comparableContents } from "../../plan/drift/comparable-content.ts";
import { compareContents, type SideLabels } from "../../plan/drift/content-comparison.ts";
import { secretHistoryPath } from "../../plan/drift/secret-history.ts";
import { redactSecretsDeep } from "./masked.ts";
import type { NodeObservation, ObservedNode } from "./observe-node.ts";
import { whyFileWithheld } from "./program-output.ts";
import type { RunContext } from "./run-context.ts";

/** The maximum number of bytes fetched from one node to show diffs. */
const NODE_LIMIT = 4_194_304;

/**
 * Computes the file diffs for `--diff`. Only nodes with differing files are contacted again, in one extra round trip
 * each (docs/decisions/010).
 */
export async function contentDiffs(
  observations: readonly NodeObservation[],
  run: RunContext,
  labels?: SideLabels,
): Promise<readonly ContentDiff[]> {
  const observed = observations.flatMap((observation) =>
    observation.kind === "observed" ? [observation.observed] : [],
  );
  const diffs = await inParallel(observed, run.parallel, (node) => diffsOf(node, run, labels));
  return diffs.flat();
}

async function diffsOf(observed: ObservedNode, run: RunContext, labels?: SideLabels): Promise<readonly ContentDiff[]> {
  const contents = comparableContents(observed.entries, observed.facts, labels?.isSimulated === true);
  const wanted = wantedTexts(contents);
  const reading = await readTexts(
    observed,
    labels?.isSimulated ? wanted : [...wanted, ...wanted.map(secretHistoryPath)],
    run,
  );

  return contents.map((content) => {
    const { role, resource } = content;
    const hidden = whyHidden(content, reading, observed);
    const compared = withoutExposed(comparison({ ...content, hidden }, reading, labels), observed.work.exposedSecrets);
    const shown = labels?.isSimulated === true ? compared : redactSecretsDeep(compared, run.secrets.redact);
    return { node: observed.work.node.name, role, resource, ...shown };
  });
}

function whyHidden({ path, hidden }: ComparableContent, { texts }: Reading, { work }: ObservedNode): string | null {
  if (texts.get(secretHistoryPath(path))) return "it has held secrets";
  const text = texts.get(path);
  return hidden ?? (text ? whyFileWithheld(work, new TextDecoder().decode(text)) : null);
}

/** Masks passwords that were committed by mistake, so that diffs do not spread them to comments and logs. */
export function withoutExposed(compared: ContentComparison, exposed: readonly string[]): ContentComparison {
  if (compared.status !== "text" || exposed.length === 0) return compared;
  return { ...compared, diff: exposed.reduce((diff, value) => diff.replaceAll(value, "<hidden>"), compared.diff) };
}

interface Reading {
  readonly texts: ReadonlyMap<string, Uint8Array | null>;
  /** Returns the reason why the content of a path is missing. */
  readonly whyNot: (path: string) => string;
}

async function readTexts({ work }: ObservedNode, paths: readonly string[], run: RunContext): Promise<Reading> {
  const queries = { ...NO_QUERIES, texts: paths };
  const observation = paths.length === 0 ? null : await run.transport.observe(work.target, queries);
  const failed =
    observation?.kind === "failure" ? observation.message : "it could not be read or changed in the meantime";
  return {
    texts: observation?.kind === "observed" ? observation.facts.texts : new Map(),
    whyNot: (path) => (paths.includes(path) ? failed : "too much differs on this node to fetch all of it"),
  };
}

/** Selects the files to fetch, in order, skipping those that would exceed the size limit per node. */
function wantedTexts(contents: readonly ComparableContent[]): readonly string[] {
  let room = NODE_LIMIT;
  const wanted: string[] = [];
  for (const content of contents) {
    if (content.onNode === null || content.hidden !== null || isTooLarge(content)) continue;
    if (content.onNode.size > room) continue;
    room -= content.onNode.size;
    wanted.push(content.path);
  }
  return wanted;
}

function isTooLarge({ declared, onNode }: ComparableContent): boolean {
  return Math.max(declared?.size ?? 0, onNode?.size ?? 0) > MAX_TEXT_BYTES;
}

/** Caches the diff of a new file, which is the same for every simulated node that lacks the file. */
const missing = new WeakMap<FileContent, { readonly path: string; readonly compared: ContentComparison }>();

function comparison(content: ComparableContent, reading: Reading, labels?: SideLabels): ContentComparison {
  const { path, declared, onNode } = content;
  if (declared === null || onNode !== null || labels?.isSimulated !== true) return compare(content, reading, labels);
  const known = missing.get(declared);
  if (known?.path === path) return known.compared;
  const compared = compare(content, reading, labels);
  missing.set(declared, { path, compared });
  return compared;
}

function compare(content: ComparableContent, { texts, whyNot }: Reading, labels?: SideLabels): ContentComparison {
  const { path, declared, onNode, hidden, masked } = content;
  const after = declared === null || declared.size > MAX_TEXT_BYTES ? null : declared.bytes();
  if (hidden !== null && (declared?.size ?? 0) <= MAX_TEXT_BYTES)
    return compareContents({ path, onNode: null, declared: after, hidden, masked }, labels);
  if (isTooLarge(content)) {
    return { status: "too-large", from_bytes: onNode?.size ?? null, to_bytes: declared?.size ?? null };
  }

  const text = texts.get(path) ?? null;
  // The file may have changed between the two reads. The diff must match the hash of the reported drift item.
  const isTheOne = text !== null && (onNode?.sha256 ?? sha256Hex(text)) === sha256Hex(text);
  if (onNode !== null && !isTheOne) return { status: "unread", message: whyNot(path) };
  return compareContents({ path, onNode: text, declared: after, hidden }, labels);
}
