import { readFileSync } from "node:fs";
import { parseDocument, type YAMLMap } from "yaml";
import type { GeneratedCase } from "./generate.ts";

const ROLE_PARTS = ["tasks", "handlers", "defaults", "vars", "meta"];

/** Reads a file of example roles. The head of `examples.yml` describes the format. */
export function readExamples(file: URL): readonly GeneratedCase[] {
  const text = readFileSync(file, "utf8");
  const { items } = parseDocument(text).contents as YAMLMap<{ value: string }, YAMLMap>;
  return items.map(({ key, value: example }, index) => {
    const name = `example${index}`;
    const fill = (written: string): string => written.replaceAll("DIR", "/srv/cases/NAME").replaceAll("NAME", name);
    // The source text is copied, because a YAML writer would change values such as `yes` and `0644`.
    const part = (wanted: string): string | undefined => {
      const [start, end] = (example.get(wanted, true)?.range ?? []) as number[];
      return start === undefined
        ? undefined
        : " ".repeat(start - text.lastIndexOf("\n", start) - 1) + text.slice(start, end);
    };
    const { files = {}, roles = ["NAME"], reported = false } = JSON.parse(JSON.stringify(example));
    const play = { hosts: "web1", gather_facts: false, remote_user: "root", roles };
    const entries = [
      ...ROLE_PARTS.filter(part).map((one) => [`roles/NAME/${one}/main.yml`, part(one)]),
      ...Object.entries(files).map(([path, content]) => [`roles/NAME/${path}`, content]),
      ["NAME.yml", JSON.stringify([play])],
    ];
    return { name, title: key.value, files: Object.fromEntries(entries.map((pair) => pair.map(fill))), reported };
  });
}
