import type { Diagnostic } from "../kit/diagnostic.ts";
import type { FileContent } from "../model/file-content.ts";
import { formatCommand } from "../model/next-step.ts";
import { positiveInteger } from "../model/scalar.ts";
import { readYaml, type YamlSource } from "../model/yaml/read-yaml.ts";
import { type DesiredFiles, realPathOf, referencedPathOf } from "../ports/desired-files.ts";
import { tracksExecutableBits } from "./executable-bits.ts";
import { FLEET_FILE } from "./layout.ts";
import { problemAt } from "./problem-at.ts";

export const STALE_GENERATION = "stale-generation";

/**
 * Reports an error if fleet files differ from the base but the generation was not incremented. Reports nothing if the
 * base has no generation yet, or if the head's generation is unreadable, which is a separate error. A provisional
 * number is never stale, because the merge gets its own.
 */
export function checkGenerationIncremented(base: DesiredFiles, head: DesiredFiles): readonly Diagnostic[] {
  const changed = changedPaths(base, head);
  const before = generationOf(base)?.generation ?? null;
  const now = generationOf(head);
  if (before === null || now === null || now.generation > before || head.counters?.provisional) return [];
  if (changed.length === 0 && now.generation === before) return [];

  const problem =
    head.counters === undefined
      ? `${describe(changed.map((path) => referencedPathOf(head, path) ?? realPathOf(base, path)))} changed, but the generation was not incremented`
      : "the first-parent history changed, and its generation is too low";

  return [
    problemAt(now.source, ["generation"], "value", {
      code: STALE_GENERATION,
      message: `${problem} (base: ${before}, now: ${now.generation})`,
      hint: `Run: ${generationBumpCommand(now.generation, before)}`,
    }),
  ];
}

/** Returns the command line that fixes a stale generation. */
export function generationBumpCommand(current: number, above: number): string {
  const floor = above > current ? ["--above", above] : [];
  return formatCommand("generation bump", "--generation", current, ...floor);
}

/** Caches the last comparison with each base, because several checks need the changed paths. */
const compared = new WeakMap<DesiredFiles, { readonly head: DesiredFiles; readonly changed: readonly string[] }>();

/** Returns the sorted paths under `directory` that were added, changed or deleted. */
export function changedPaths(base: DesiredFiles, head: DesiredFiles, directory = ""): readonly string[] {
  const known = compared.get(base);
  const changed = known?.head === head ? known.changed : allChanged(base, head);
  compared.set(base, { head, changed });
  return changed.filter((path) => path.startsWith(directory));
}

/** Lists all changed paths. Object identity and size are compared first, so few files need to be hashed. */
function allChanged(base: DesiredFiles, head: DesiredFiles): readonly string[] {
  const countsBits = tracksExecutableBits(head);
  const isChanged = (path: string) => {
    const a = base.read(path);
    const b = head.read(path);
    if (a === b || a === undefined || b === undefined) return a !== b;
    return a.size !== b.size || a.sha256 !== b.sha256 || (countsBits && !a.isExecutable !== !b.isExecutable);
  };

  const near = base.alike !== undefined && base.alike.of === head.alike?.of ? [base.alike.but, head.alike.but] : null;
  const paths = near?.flatMap((but) => [...but.keys()]) ?? [...base.paths, ...head.paths];
  return [...new Set(paths)].filter(isChanged).sort();
}

/** Returns the written or derived generation without validating fleet.yaml, or null if the key is missing or invalid. */
export function generationOf(files: DesiredFiles): { generation: number; source: YamlSource } | null {
  const written = readGenerationFromFile(files.read(FLEET_FILE));
  return written && { ...written, generation: Math.max(written.generation, files.counters?.generation ?? 0) };
}

/** Reads the written generation from the content of a fleet.yaml. Returns null if it is missing or invalid. */
export function readGenerationFromFile(
  content: FileContent | undefined,
): { generation: number; source: YamlSource } | null {
  const source = content === undefined ? null : readYaml(FLEET_FILE, content).source;
  const parsed = positiveInteger.safeParse(source?.value.generation);
  return source !== null && parsed.success ? { generation: parsed.data, source } : null;
}

function describe(changed: readonly string[]): string {
  const [first = ""] = changed;
  return changed.length === 1 ? first : `${first} and ${changed.length - 1} more`;
}
