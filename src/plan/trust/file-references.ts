import type { FileTrustCode } from "../../model/document/trust-change.ts";
import { realPathOf } from "../../resources/paths/trust-paths.ts";
import { linkTarget } from "../../simulation/files/file-tree.ts";
import type { Statement } from "./file-statements.ts";

/** Paths that grant access because a trust path includes them or links to them. */
export interface Reference {
  readonly code: FileTrustCode;
  readonly pattern: RegExp;
  /** The part of the path before its first wildcard. */
  readonly prefix: string;
}

/** The directives that name other files: in which files they occur, and what the named files are. */
const DIRECTIVES: readonly (readonly [within: FileTrustCode, directive: RegExp, named: FileTrustCode])[] = [
  ["sudo", /^[#@]include(?:dir)?\s+(.+)/, "sudo"],
  ["sshd", /^(?:Include|Authorized(?:Keys|Principals)Command)[\s=]+(.+)/i, "sshd"],
  ["sshd", /^(?:Authorized(?:Keys|Principals)File|TrustedUserCAKeys)[\s=]+(.+)/i, "ssh-keys"],
  ["pam", /(?:^@|\s)(?:include|substack)\s+(\/.+)/, "pam"],
  ["package-source", /(?:signed-by[=:]|^gpgkey\s*=)\s*([^\]]+)/i, "package-source"],
];

/** Returns the files that the statements of the file at `path` include. */
export function includedFilesOf(path: string, statements: readonly Statement[], code: FileTrustCode): Reference[] {
  return DIRECTIVES.filter(([within]) => within === code).flatMap(([, directive, named]) =>
    statements
      .flatMap(({ text }) => directive.exec(text)?.[1]?.split(/[\s,]+/) ?? [])
      .map((word) => word.replaceAll('"', "").replace(/^file:\/\//, ""))
      .filter((word) => /^[\w./%]/.test(word) && !word.includes("://") && word !== "none")
      // sshd resolves a relative key file against the account's home, which may be anywhere.
      .map((word) => (named === "ssh-keys" && !word.startsWith("/") ? `/%h/${word.replace(/^%h\//, "")}` : word))
      .map((word) => referenceTo(linkTarget(path, word), named)),
  );
}

/** Returns a reference to a path and everything below it. The path may have globs and the `%` tokens of sshd. */
export function referenceTo(path: string, code: FileTrustCode): Reference {
  const parts = realPathOf(path).split(/(%\w|[*?])/);
  const source = parts.map((part, index) => {
    if (index % 2 === 0) return part.replace(/[^\w/]/g, "\\$&");
    return part === "%h" ? ".*" : "[^/]*";
  });
  return { code, pattern: new RegExp(`^${source.join("")}(/|$)`), prefix: parts[0] ?? "" };
}
