import { readdirSync, readFileSync } from "node:fs";
import ts from "@typescript/typescript6";

/** Stands for a value that TypeScript inserts into a string. */
const INSERTED = "INSERTED";

export interface ShellSource {
  readonly file: string;
  readonly text: string;
}

function sourcesEndingIn(extension: string): ShellSource[] {
  return readdirSync("src", { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(extension))
    .sort()
    .map((name) => ({ file: `src/${name}`, text: readFileSync(`src/${name}`, "utf8") }));
}

export function shellFiles(): ShellSource[] {
  return sourcesEndingIn(".sh");
}

/** Returns the strings of each TypeScript file that writes shell for nodes. */
export function shellInTypeScript(): ShellSource[] {
  return sourcesEndingIn(".ts")
    .filter(
      ({ file, text }) =>
        file.startsWith("src/shell/") ||
        /\brc_[a-z]|\.sh";|\/shell\/text\.ts";/.test(text) ||
        /-script\.ts$/.test(file),
    )
    .map(stringsOf);
}

function stringsOf({ file, text }: ShellSource): ShellSource {
  const strings: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isStringLiteralLike(node)) strings.push(node.text);
    if (ts.isTemplateExpression(node))
      strings.push([node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)].join(INSERTED));
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
  return { file, text: strings.join("\n").replaceAll(`${INSERTED}rc_`, " rc_") };
}
