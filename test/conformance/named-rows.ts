import { readdirSync, readFileSync } from "node:fs";

export interface NamedRow {
  readonly id: string;
  /** The test file, or the file of data cases, that names the row. */
  readonly file: string;
  readonly line: number;
  /** Whether a test, data case or assertion starts on that line, or directly below the comment that names the row. */
  readonly atTest: boolean;
  /** The title of that test or data case; empty if none was found. */
  readonly title: string;
}

const ROW = /\b(?:fleet-state|host-state|rollout-model|upgrade-rollout)\/\d+\.[a-z0-9-]+/g;
const TEST = /^\s*(?:(?:it|test|describe|(?:await )?expect)\b|- |["[{\]])/;
const COMMENT = /^\s*(?:\/\/|#|\*|\/\*)/;

/** Lists every row that a test names in its title or in a comment above it, such as `// host-state/4.verb-install`. */
export function namedRows(): readonly NamedRow[] {
  return readdirSync("test", { recursive: true, encoding: "utf8" })
    .filter((name) => /\.test\.ts$|^(fixtures\/cases|support\/embedded\/cases|invariants)\/.*\.yaml$/.test(name))
    .sort()
    .flatMap((name) => rowsNamedIn(`test/${name}`, readFileSync(`test/${name}`, "utf8")));
}

export function rowsNamedIn(file: string, text: string): readonly NamedRow[] {
  const lines = text.split("\n");
  return lines.flatMap((line, index) => {
    const ids = line.match(ROW) ?? [];
    if (ids.length === 0) return [];
    const start = lines.findIndex((below, at) => at >= index && !COMMENT.test(below));
    const atTest = !COMMENT.test(line) || TEST.test(lines[start] ?? "");
    return ids.map((id) => ({ id, file, line: index + 1, atTest, title: titleAt(lines, start) }));
  });
}

const OPENING = /^\s*(?:it|test|describe)\b|^- /;
const TITLE = /^- (?:name|case): ["']?(.*?)["']?$|(?:\b(?:it|test|describe)|\))\(\s*"((?:[^"\\]|\\.)*)"/m;

function titleAt(lines: readonly string[], line: number): string {
  const opening = lines.findLastIndex((above, at) => at <= line && OPENING.test(above));
  const [, ofCase, ofTest] = TITLE.exec(lines.slice(opening).join("\n")) ?? [];
  return ofCase ?? ofTest ?? "";
}
