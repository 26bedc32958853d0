import { needsMigration } from "../../desired/current-files.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Ports } from "../../workspace/ports.ts";

/**
 * Returns ports whose commits are written in the language of `now`. A revert copies text from them, which would otherwise
 * mean something else after a migration. The migration itself then changes no role.
 */
export function inLanguageOf<Some extends Pick<Ports, "repository">>(now: DesiredFiles, ports: Some): Some {
  if (needsMigration(now)) return ports;

  const at = async (ref: string): Promise<DesiredFiles | undefined> => {
    const files = await ports.repository.at(ref);
    return files?.converter?.rewrite(files) ?? files;
  };
  return { ...ports, repository: { ...ports.repository, at } };
}
