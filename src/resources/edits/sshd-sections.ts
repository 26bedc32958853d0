import type { CompareContext, DeclaredResource } from "../contract.ts";
import { resourceType } from "../known-types.ts";
import { declaredPath } from "../paths/declared-path.ts";
import type { IgnoredSetting } from "../paths/sshd-settings.ts";
import { matchesAnyLine } from "./line-pattern.ts";

interface Anchored {
  readonly after?: string | undefined;
  readonly before?: string | undefined;
}

/**
 * Returns whether a line of an sshd configuration file is one of the `wanted` lines of an edit, and is meant for all
 * connections. A line in a `Match` section is, unless it is indented, is anchored there, or the role declares the section.
 */
export function isMeantGlobally(
  { index, section }: IgnoredSetting,
  resource: DeclaredResource & { readonly spec: Anchored },
  wanted: readonly string[],
  file: readonly string[],
  { siblings }: CompareContext,
): boolean {
  const line = file[index] ?? "";
  if (!wanted.includes(line)) return false;
  if (section === null) return true;

  const { after, before } = resource.spec;
  const matches = (pattern: string | undefined, lines: readonly string[]): boolean =>
    pattern !== undefined && matchesAnyLine(lines, pattern);
  const isAnchored = matches(after, file.slice(section, index)) || matches(before, file.slice(index + 1));

  const declaresSection = siblings.some(
    (entry) =>
      declaredPath(entry) === declaredPath(resource) &&
      textOf(entry)
        .split("\n")
        .includes(file[section] ?? ""),
  );
  return !/^\s/.test(line) && !isAnchored && !declaresSection;
}

function textOf({ spec, content }: DeclaredResource): string {
  // An absent line still has its text, but no content.
  const insertedText = spec.type === "line" ? resourceType(spec.type).content?.inline?.(spec) : undefined;
  return content === null ? (insertedText ?? "") : new TextDecoder().decode(content.bytes());
}
