import { splitText } from "../powershell/split-text.ts";
import { type CollectedReferences, collectHomePaths } from "./found.ts";

const PAYLOAD = /\$\{?env:PAYLOAD\}?[\\/]([\w.\\/-]+)/gi;
const RELATIVE = /(?<![\w.\\/:$}])\.{1,2}[\\/][\w.\\/-]+/g;

/**
 * Collects the paths and programs that a PowerShell step uses. There is no PowerShell parser, so this relies on
 * patterns.
 */
export function powerShellReferences(text: string, found: CollectedReferences): void {
  collectHomePaths(text, found);
  for (const [, path = ""] of text.matchAll(PAYLOAD)) found.payload.add(path.replaceAll("\\", "/"));
  for (const [path] of text.matchAll(RELATIVE)) found.relative.add(path.replaceAll("\\", "/"));
  for (const part of splitText(text, [";", "\n", "|", "&&"]) ?? []) {
    const name = /^\s*(?:&\s*)?["']?([A-Za-z][\w.-]*)/.exec(part)?.[1];
    if (name !== undefined && !/^(if|else|try|foreach|for|while|do|exit|return|throw)$/i.test(name))
      found.programs.add(name);
  }
}
