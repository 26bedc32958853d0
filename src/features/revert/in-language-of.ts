import { needsMigration } from "../../desired/current-files.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Ports } from "../../workspace/ports.ts";

const rewritten = new WeakSet<DesiredFiles>();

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
    const current = files?.converter?.rewrite(files) ?? files;
    if (current !== undefined && current !== files) rewritten.add(current);
    return current;
  };
  return { ...ports, repository: { ...ports.repository, at } };
}
