import { Marked } from "marked";

/** The width of a comment on a pull request page, in pixels. */
export const COMMENT_WIDTH = 780;

/** Approximates the font sizes and spacing of a comment on GitHub. */
const STYLE = `
body { margin: 0; font: 14px/1.5 "Liberation Sans", Arial, sans-serif; color: #1f2328; overflow-wrap: break-word; }
main { padding: 16px; border: 1px solid #d1d9e0; border-radius: 6px; }
h3, h4 { margin: 24px 0 16px; line-height: 1.25; }
h3 { font-size: 1.25em; }
p, ul, ol, table, pre, details, blockquote { margin: 0 0 16px; }
main > :first-child { margin-top: 0; }
main > :last-child, blockquote > :last-child { margin-bottom: 0; }
ul, ol { padding-left: 2em; }
li + li { margin-top: 0.25em; }
a { color: #0969da; }
table { border-collapse: collapse; }
td, th { padding: 6px 13px; border: 1px solid #d1d9e0; }
code, pre { font-family: "Liberation Mono", monospace; font-size: 85%; border-radius: 6px; }
code { padding: 0.2em 0.4em; background: #eff1f3; }
h3 code { padding: 0 0.2em; font-size: inherit; }
pre { padding: 16px; line-height: 1.45; background: #f6f8fa; overflow: auto; }
blockquote { padding: 8px 16px; border-left: 4px solid #9a6700; }
[data-sign="+"] { color: #116329; background: #dafbe1; }
[data-sign="-"] { color: #82071e; background: #ffebe9; }`;

function colouredCode({ text, lang }: { text: string; lang?: string }): string {
  const lines = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").split("\n");
  const signOf = (line: string): string => (lang === "diff" ? line.replace(/^([+-]?).*/, "$1") : "");
  return `<pre>${lines.map((line) => `<div data-sign="${signOf(line)}">${line || " "}</div>`).join("")}</pre>`;
}

/** Returns a page that shows a comment's Markdown. Like GitHub, it turns an alert's marker into a title. */
export function commentPage(markdown: string): string {
  const titled = markdown.replace(/^> \[!(\w)(\w+)\]$/gm, (_, first, rest) => `> **${first}${rest.toLowerCase()}**\n>`);
  const html = new Marked({ breaks: true, renderer: { code: colouredCode } }).parse(titled);
  return `<!doctype html><meta charset="utf-8"><style>${STYLE}</style><main>${html}</main>`;
}
