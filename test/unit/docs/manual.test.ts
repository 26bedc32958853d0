import { readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { parseDocument } from "yaml";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { type CodeBlock, codeBlocks } from "../../support/docs/code-blocks.ts";

const MANUAL = readdirSync("docs", { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".md"))
  .map((name) => join("docs", name));
const PAGES = [
  "README.md",
  "CHANGELOG.md",
  "src/README.md",
  ".github/CONTRIBUTING.md",
  ".github/PUBLISHING.md",
  ".github/SECURITY.md",
  ...MANUAL,
];

/** An example refers to nodes, files and secrets of a fleet that the page does not show. */
const MISSING_CONTEXT = new Set([
  "secret-not-listed",
  "invalid-stage",
  "missing-template",
  "source-missing",
  "unknown-jump",
  "unknown-parcel",
  "unknown-resource",
  "unknown-role",
  "unknown-target",
]);

/** The required keys that an excerpt of a file may leave out. */
function requiredKeys(path: string): Record<string, unknown> {
  const name = basename(path, ".yaml");
  if (path === "roster/fleet.yaml") return { version: 3, generation: 1 };
  if (path.startsWith("roster/nodes/")) return { name, class: "web", address: "203.0.113.11" };
  if (path.startsWith("host-roles/")) return { role: name, version: 1, description: "Example.", resources: [] };
  return { id: basename(dirname(path)), kind: "upgrade", profile: "shop", target_version: "v2" };
}

function completed(path: string, excerpt: string): string {
  const document = parseDocument(excerpt);
  const missing = Object.entries(requiredKeys(path)).filter(([key]) => !document.has(key));
  return missing.map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`).join("") + excerpt;
}

/** The path and text of the file that a block shows. Without a path, it is a role or a list of resources. */
function fileOf(block: CodeBlock): [string, string] {
  const text = block.text.replaceAll("sha256:…", `sha256:${"a".repeat(64)}`);
  if (block.path !== undefined) return [block.path, text.startsWith("# in ") ? completed(block.path, text) : text];
  const role = /^role: (\S+)/m.exec(text)?.[1];
  const path = `host-roles/${role ?? "example"}.yaml`;
  return [path, role === undefined ? completed(path, `resources:\n${text}`) : text];
}

/** Validates the example in a fleet with one node. That node has the example's role, so its templates are rendered too. */
function errorsOf(block: CodeBlock): string[] {
  const [path, text] = fileOf(block);
  const roles = path.startsWith("host-roles/") ? `roles: [${basename(path, ".yaml")}]\n` : "";
  const fleet = {
    "roster/fleet.yaml": "counters: derived\n",
    "roster/nodes/web-01.yaml": roles,
    "host-roles/host.yaml": "",
  };
  const files = Object.fromEntries(Object.entries(fleet).map(([file, excerpt]) => [file, completed(file, excerpt)]));
  return loadDesired(textFiles({ ...files, [path]: text }))
    .diagnostics.filter(({ severity, code }) => severity === "error" && !MISSING_CONTEXT.has(code))
    .map(({ file, code, message }) => `${file}: ${code}: ${message}`);
}

describe("the YAML examples in the documentation", () => {
  it("all pass validation", () => {
    const examples = PAGES.flatMap((page) =>
      codeBlocks(page)
        .filter(({ language }) => language === "yaml")
        .map((block) => ({ page, block })),
    );
    expect(examples.length).toBeGreaterThan(40);
    expect(examples.flatMap(({ page, block }) => errorsOf(block).map((error) => `${page}: ${error}`))).toEqual([]);
  });

  it.each([
    ["reloads:", "relods:", "unknown-key"],
    ["{{ domain }}", "{{ domian }}", "undefined-variable"],
  ])("fail validation when %s is misspelt", (word, typo, code) => {
    const block = codeBlocks("README.md").find(({ language }) => language === "yaml");
    expect(errorsOf({ ...block, text: block.text.replace(word, typo) }).join()).toContain(code);
  });
});

it.each(["plan/content-and-restart", "board/claimed-and-declined"])(
  "the example in docs/reference/output.md matches the real output in golden/%s",
  (name) => {
    const output = readFileSync(`test/golden/${name}.txt`, "utf8")
      .replace(/^exit 0\n/m, "")
      .trimEnd();
    expect(readFileSync("docs/reference/output.md", "utf8")).toContain(output);
  },
);

function linksOf(page: string): { target: string; anchor: string | undefined }[] {
  const links = readFileSync(page, "utf8").matchAll(/\]\((?!\w+:)([^)#\s]*)(?:#([^)]+))?\)/g);
  return [...links].map(([, file, anchor]) => ({ target: file === "" ? page : join(dirname(page), file), anchor }));
}

function anchorsOf(page: string): string[] {
  const headings = readFileSync(page, "utf8").matchAll(/^#+ (.*)$/gm);
  return [...headings].map(([, title]) =>
    title
      .toLowerCase()
      .replace(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
}

it("every documentation link to a section points to an existing heading", () => {
  const broken = PAGES.flatMap((page) =>
    linksOf(page)
      .filter(({ target, anchor }) => anchor !== undefined && !anchorsOf(target).includes(anchor))
      .map(({ target, anchor }) => `${page}: ${target}#${anchor}`),
  );
  expect(broken).toEqual([]);
});

it("every documentation page is reachable by links from the README", () => {
  const reached = new Set(["README.md"]);
  for (const page of reached) for (const { target } of linksOf(page)) if (PAGES.includes(target)) reached.add(target);
  expect(PAGES.filter((page) => !reached.has(page))).toEqual([]);
});
