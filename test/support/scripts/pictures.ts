// `npm run pictures` runs the demo, then this script, which turns the demo's plan comment and board into docs/images/.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { Marked } from "marked";
import { chromium } from "playwright-core";

const STYLE = `
body { margin: 0; font: 14px/1.5 "Liberation Sans", Arial, sans-serif; color: #1f2328; }
main { padding: 2px 18px; border: 1px solid #d1d9e0; border-radius: 6px; }
h3, h4, p, ul, table, pre, details { margin: 10px 0; }
table { border-collapse: collapse; }
td, th { padding: 4px 10px; border: 1px solid #d1d9e0; }
code, pre { font: 12px/1.5 "Liberation Mono", monospace; background: #f3f5f7; border-radius: 4px; padding: 2px 4px; }
pre { padding: 10px; }
[data-sign="+"] { background: #dafbe1; }
[data-sign="-"] { background: #ffebe9; }`;

function colouredDiff({ text }: { text: string }): string {
  const lines = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").split("\n");
  return `<pre>${lines.map((line) => `<div data-sign="${/^[+-]?/.exec(line)[0]}">${line}</div>`).join("")}</pre>`;
}

const executablePath = execFileSync("bash", ["test/browser/chromium.sh"], { encoding: "utf8" }).trim();
const browser = await chromium.launch({ executablePath, chromiumSandbox: process.getuid?.() !== 0 });
try {
  const page = await browser.newPage({ viewport: { width: 880, height: 600 }, deviceScaleFactor: 1.5 });
  const comment = new Marked({ renderer: { code: colouredDiff } }).parse(readFileSync("dist/demo-plan.md", "utf8"));
  await page.setContent(`<!doctype html><style>${STYLE}</style><main>${comment}</main>`);
  await page.locator("main").screenshot({ path: "docs/images/plan-comment.png" });

  await page.setViewportSize({ width: 1200, height: 800 });
  await page.setContent(readFileSync("dist/demo-board.html", "utf8"));
  await page.screenshot({ path: "docs/images/board.png" });
} finally {
  await browser.close();
}
