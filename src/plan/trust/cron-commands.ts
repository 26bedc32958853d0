import { MAX_TEXT_BYTES } from "../../model/node/node-query.ts";
import type { DeclaredResource, ReviewableScript } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import type { PathEffect } from "../../resources/path-write.ts";
import { isCronPath, realPathOf } from "../../resources/paths/trust-paths.ts";
import { maskPasswords } from "./file-statements.ts";

/** Returns the scripts of a resource, and what it makes cron run by writing one of cron's files. */
export function scriptsWithCronFiles(resource: DeclaredResource, exposed: readonly string[]): ReviewableScript[] {
  const type = resourceType(resource.spec.type);
  const own = type.scripts?.runs(resource.spec) ?? [];
  if (own.some(({ step }) => step === "apply")) return [...own];

  const scheduled = type.writes(resource).flatMap(({ path, effect }): ReviewableScript[] => {
    const isTree = effect.kind === "link" || (effect.kind === "fetched" && effect.isTree);
    const text = isCronPath(path) || (isTree && isCronPath(`${path}/`)) ? textOf(effect) : "";
    if (text.trim() === "") return [];
    const account = /^\/var\/spool\/cron\/(?:(?:cron)?tabs\/)?([^/]+)$/.exec(realPathOf(path))?.[1];
    return [{ step: "apply", text: maskPasswords(text, exposed, null), as: account ?? "root" }];
  });
  return [...own, ...scheduled];
}

function textOf(effect: PathEffect): string {
  if (effect.kind === "lines") return effect.lines.join("\n");
  if (effect.kind === "link") return `# whatever is in ${effect.target}`;
  if (effect.kind === "fetched") return `# unknown content from ${effect.source}`;
  if (effect.kind !== "content") return "";
  const { size, sha256 } = effect.content;
  const text = size > MAX_TEXT_BYTES ? null : new TextDecoder().decode(effect.content.bytes());
  return text === null || text.startsWith("\x7fELF") ? `# a program of ${size} bytes with sha256:${sha256}` : text;
}
