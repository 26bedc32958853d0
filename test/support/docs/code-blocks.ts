import { readFileSync } from "node:fs";

export interface CodeBlock {
  readonly language: string;
  readonly text: string;
  /** The fleet file that a comment in the first line names. */
  readonly path: string | undefined;
}

/** The fenced code blocks of a Markdown page, in order. */
export function codeBlocks(page: string): CodeBlock[] {
  return [...readFileSync(page, "utf8").matchAll(/^( *)```(\w*)\n(.*?)^\1```/gms)].map(([, indent, language, body]) => {
    const text = body.replace(new RegExp(`^${indent}`, "gm"), "");
    return { language, text, path: /^# (?:in )?((?:roster|host-roles|parcels)\/\S+\.yaml)/.exec(text)?.[1] };
  });
}

/** Returns the text of a page's first code block that contains these words. */
export function findExample(page: string, words: string): string {
  const block = codeBlocks(page).find(({ text }) => text.includes(words));
  if (block === undefined) throw new Error(`${page} has no example with "${words}"`);
  return block.text;
}
