import type { ProjectOrigin, ShippedList } from "../../../model/node/stack-facts.ts";
import { latin1ToText } from "../../text.ts";

/** Parses the `origin` lines of `rc_st_print_source`. Anyone who can create a container chooses their values. */
export function parseOrigins(lines: readonly string[]): ReadonlyMap<string, ProjectOrigin> {
  const all = lines.filter((line) => line.startsWith("origin "));
  return new Map(
    Array.from(
      Map.groupBy(all, (line) => line.split(" ")[1] ?? ""),
      ([stack, own]) => {
        const images = own.flatMap((line) => {
          const [, service, image] = /^origin \S+ image (\S+) (\w[\w./:@-]*)$/.exec(line) ?? [];
          return service === undefined || image === undefined ? [] : [[service, image] as const];
        });
        const [files] = own.flatMap((line) => /^origin \S+ files (\/[\w./-]+(?:,\/[\w./-]+)*)$/.exec(line)?.[1] ?? []);
        return [stack, { images: new Map(images), files: files?.split(",") ?? null }];
      },
    ),
  );
}

/** Parses the `listed` and `former` lines of `rc_st_print_source`. */
export function parseShippedLists(lines: readonly string[]): ReadonlyMap<string, ShippedList> {
  const lists = new Map<string, { digest: string | null; edited: Map<string, boolean> }>();
  for (const line of lines) {
    const [, kind, stack = "", word = "", path = ""] = /^(listed|former) (\S+) (\S+)(?: (.+))?$/s.exec(line) ?? [];
    if (kind === "listed") lists.set(stack, { digest: word === "-" ? null : word, edited: new Map() });
    if (kind === "former") lists.get(stack)?.edited.set(latin1ToText(path), word !== "same");
  }
  return lists;
}
