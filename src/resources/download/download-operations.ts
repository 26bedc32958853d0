import type { NodeFacts } from "../../model/node/node-facts.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import { textContent } from "../../model/text-content.ts";
import { attributesNotCopied, FILE_FUNCTIONS } from "../../shell/functions/files.ts";
import { COPY_FUNCTIONS } from "../../shell/functions/saved-copies.ts";
import type { RollbackStep } from "../../shell/operations/contract.ts";
import { defineOperation, restoreDirectory, restoreFile } from "../../shell/operations/contract.ts";
import { quoteWords } from "../../shell/text.ts";
import { defineProbe, setSimulatedValue } from "../../simulation/assumptions.ts";
import { removeDirectory, writeFile } from "../../simulation/files/file-operations.ts";
import asOwner from "../paths/as-owner.sh";
import guardedFiles from "../paths/guarded-files.sh";
import type { OwnedPath } from "../paths/path-comparison.ts";
import trees from "../paths/trees.sh";
import { directoriesAbove } from "../paths/unsafe-path.ts";
import { exportProxy } from "../proxy-key.ts";
import script from "./download.sh";
import probeScript from "./unpacked.sh";

const functions = [FILE_FUNCTIONS, COPY_FUNCTIONS, asOwner, trees, guardedFiles, script];

interface Remote {
  readonly url: string;
  readonly sha256: string;
  readonly proxy: string | undefined;
}

function renderFetch({ url, sha256, proxy }: Remote): string {
  return `${exportProxy(proxy)}rc_my_fetch ${quoteWords(url, sha256)}`;
}

export interface UnpackedArchive {
  readonly path: string;
  /** The name under which the node stores the list of unpacked files. */
  readonly key: string;
}

interface Unpacking extends UnpackedArchive {
  /** Paths such as `./conf/app.ini` that belong to other resources. */
  readonly kept: readonly string[];
}

/** The paths to keep when an archive's files are removed, even though the archive lists them. */
export interface SharedArchivePaths {
  /** Paths such as `./logs` that other resources need. */
  readonly spared: readonly string[];
  /** The {@link unpackedKey} of each archive that may list the same paths. */
  readonly neighbours: readonly string[];
}

function findShared({ path, spared, neighbours }: UnpackedArchive & SharedArchivePaths): string {
  return `rc_my_find_shared ${quoteWords(path, spared.join("\n"), ...neighbours)}`;
}

/**
 * Reads the state of an unpacked archive: its version, `created` if rollcall made the directory, and then `unreadable`
 * or a `./path` per modified file and a `mode ./path` per lost execute bit.
 */
export const UNPACKED_ARCHIVE_PROBE = defineProbe({
  name: "unpacked",
  script: probeScript,
  simulate: (node, key) => node.values.get(key)?.split("\n") ?? [],
});

export function unpackedKey({ key, path }: UnpackedArchive): string {
  return `${key} ${path}`;
}

export const downloadFile = defineOperation<Remote & OwnedPath & { readonly keepsAcl?: true }>("download-file", {
  shell: ({
    url,
    sha256,
    proxy,
    path,
    owner,
    group,
    mode,
    keepsAcl,
  }) => `${renderFetch({ url, sha256, proxy })} || return 1
rc_text_${sha256}() { cat "$rc_my_work/file"; }
rc_my_at "$(du -k "$rc_my_work/file" | cut -f 1)" rc_my_write ${quoteWords(path, owner, group, mode, sha256, attributesNotCopied(keepsAcl))}`,
  functions,
  simulate: (node, { sha256, path, owner, group, mode }) =>
    writeFile(node, { do: "write-file", path, owner, group, mode, content: { ...textContent("\0"), sha256 } }),
  inverse: ({ path }) => [restoreFile(path)],
  writes: ({ path }) => [path],
  overwrites: ({ path, sha256 }) => ({ path, sums: [sha256], saves: "foreign" }),
  runsProgram: true,
});

export const stageArchive = defineOperation<
  Remote & { readonly strip: number; readonly exclude: readonly string[]; readonly version: string }
>("stage-archive", {
  shell: ({ url, sha256, proxy, strip, exclude, version }) =>
    `${renderFetch({ url, sha256, proxy })} && rc_my_stage_archive ${quoteWords(url, String(strip), version, ...exclude)}`,
  functions,
  simulate: () => null,
  inverse: () => [],
  runsProgram: true,
});

export const unpackArchive = defineOperation<
  Unpacking &
    SharedArchivePaths & { readonly version: string; readonly created: boolean; readonly guarded: readonly string[] }
>("unpack-archive", {
  shell: (input) => `${findShared(input)}
rc_my_unpack ${quoteWords(input.path, input.key, input.kept.join("\n"), input.created ? "yes" : "", input.guarded.join("\n"))}`,
  functions,
  simulate: (node, input) => setSimulatedValue(node, unpackedKey(input), input.version),
  inverse: (input, facts) => [restoration(input, facts)],
  writes: ({ path }) => [`${path}/`],
});

export const removeUnpacked = defineOperation<Unpacking & SharedArchivePaths>("remove-unpacked", {
  shell: (input) => `${findShared(input)}
rc_my_remove_unpacked ${quoteWords(input.path, input.key, input.kept.join("\n"))}`,
  functions,
  simulate: (node, input) => {
    // Remove the directories that the plan assumed to come from the archive, innermost first.
    const assumed = [...node.assumedDirectories.values()].flat().flatMap((path) => [...directoriesAbove(path), path]);
    for (const path of assumed.sort().reverse()) if (path.startsWith(`${input.path}/`)) removeDirectory(node, path);
    return setSimulatedValue(node, unpackedKey(input), undefined);
  },
  inverse: (input, facts) => [restoreDirectory(input.path, facts), restoration(input, facts)],
  writes: ({ path }) => [`${path}/`],
});

const restoreUnpacked = defineOperation<Unpacking & { readonly version: string | undefined }>("restore-unpacked", {
  shell: ({ path, key, kept }) => `rc_my_restore_unpacked ${quoteWords(path, key, kept.join("\n"))}`,
  functions,
  simulate: (node, input) => setSimulatedValue(node, unpackedKey(input), input.version),
  inverse: () => [],
});

function restoration({ path, key, kept }: Unpacking, facts: NodeFacts): RollbackStep {
  const [version] = probeAnswerLines({ probe: UNPACKED_ARCHIVE_PROBE, key: unpackedKey({ path, key }) }, facts);
  return { phase: "path", operation: restoreUnpacked({ path, key, kept, version }) };
}
