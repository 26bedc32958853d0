import { needsMigration } from "../../desired/current-files.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Ports } from "../../workspace/ports.ts";

/** The stored files behind each converted commit, and the fleet for which it was converted. */
const rewritten = new WeakMap<DesiredFiles, { readonly stored: DesiredFiles; readonly now: DesiredFiles }>();

/** Returns whether `inLanguageOf` has converted these files, because their commit precedes the migration. */
export function isRewritten(files: DesiredFiles): boolean {
  return rewritten.has(files);
}

/**
 * Returns ports whose commits are written in the language of `now`. A revert copies text from them, which would otherwise
 * mean something else after a migration. The migration itself then changes no role.
 */
export function inLanguageOf<Some extends Pick<Ports, "repository">>(now: DesiredFiles, ports: Some): Some {
  if (needsMigration(now)) return ports;

  const at = async (ref: string): Promise<DesiredFiles | undefined> => {
    const files = await ports.repository.at(ref);
    return files && rewrite(files, now);
  };
  return { ...ports, repository: { ...ports.repository, at } };
}

/** The text of a converted template depends on the types of variables, and a revert of a range may restore those too. */
export function forUndoing(before: DesiredFiles, after: DesiredFiles): DesiredFiles {
  const origin = rewritten.get(before);
  return origin === undefined ? before : rewrite(origin.stored, origin.now, after);
}

function rewrite(stored: DesiredFiles, now: DesiredFiles, undone?: DesiredFiles): DesiredFiles {
  const current = stored.converter?.rewrite(stored, now, undone) ?? stored;
  if (current !== stored) rewritten.set(current, { stored, now });
  return current;
}
