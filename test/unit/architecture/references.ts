import path from "node:path/posix";

export interface TextFile {
  readonly path: string;
  readonly text: string;
}

/** Where references may lead: sections of a document by its name, rows, and whether a file is there. */
export interface Targets {
  readonly sections: ReadonlyMap<string, ReadonlySet<string>>;
  readonly rows: ReadonlySet<string>;
  /** Numbers in test/fixtures/cases/README.md. */
  readonly pitfalls: ReadonlySet<string>;
  readonly exists: (path: string) => boolean;
}

const DOCUMENTS = "DESIGN|host[- ]state|rollout[- ]model|fleet-state|upgrade[- ]rollout";
/** `DESIGN §3.4`, `host-state §2, §3`, `rollout-model §1 and §4`, also over the end of a comment's line. */
const SECTIONS = new RegExp(`\\b(${DOCUMENTS})((?:[\\s*/#,]|–|and|to)+§\\d+(?:\\.\\d+)*)+`, "gi");
const SECTION = /§(\d+(?:\.\d+)*)/g;
const ROW = /\b(?:fleet-state|host-state|rollout-model|upgrade-rollout)\/\d+\.[a-z0-9-]+/g;
/** `pitfall 25`, `pitfalls 10, 29–39`. */
const PITFALLS = /\bpitfalls? (\d+(?:(?:, | and |–)\d+)*)/g;
const DECISION = /\bdecisions?[ /](\d{3})\b/gi;
const LINK = /\]\((?!https?:|#|mailto:)([^)\s#]+)(?:#[^)]*)?\)/g;
/** A file of this repository that a comment names. */
const NAMED_FILE =
  /(?:^\s*(?:\/\/|\/?\*|#)|\/\*\*).*?`?\b((?:src|test|docs|schemas)\/[\w./-]+\.(?:ts|md|mjs|json|sh|yaml))\b/;
const NAMED_PAGE = /\bdocs\/[\w/-]+\.md\b/;

/** References to a section, a row, a decision or a file that lead nowhere in this repository. */
export function referenceViolations(files: readonly TextFile[], targets: Targets): string[] {
  return files.flatMap((file) => lostIn(file, targets).map((what) => `${file.path}: ${what} leads nowhere`));
}

function lostIn({ path: file, text }: TextFile, { sections, rows, pitfalls, exists }: Targets): string[] {
  const lost: string[] = [];
  const rest = text.replace(SECTIONS, (whole, document: string) => {
    const known = sections.get(document.toLowerCase().replace(" ", "-"));
    for (const [section, number = ""] of whole.matchAll(SECTION))
      if (known?.has(number) !== true) lost.push(`${document} ${section}`);
    return "";
  });
  for (const [section, number = ""] of rest.replace(/RFC \d+ §/g, "").matchAll(SECTION))
    if (file !== "docs/design.md" || sections.get("design")?.has(number) !== true)
      lost.push(`${section} without a document`);
  for (const [row] of text.matchAll(ROW)) if (!rows.has(row)) lost.push(row);
  const numbers = [...text.matchAll(PITFALLS)].flatMap(([, list = ""]) => list.match(/\d+/g) ?? []);
  lost.push(...numbers.filter((number) => !pitfalls.has(number)).map((number) => `pitfall ${number}`));
  for (const [whole, number] of text.matchAll(DECISION)) if (!exists(`docs/decisions/${number}`)) lost.push(whole);
  if (file.endsWith(".md")) {
    for (const [, link = ""] of text.matchAll(LINK))
      if (!exists(path.normalize(path.join(path.dirname(file), link)))) lost.push(link);
  }
  return [...lost, ...listNamedFiles(file, text).filter((named) => !exists(named))];
}

/** Lists the files that comments name, and the pages of the manual that the program's messages name. */
function listNamedFiles(file: string, text: string): string[] {
  return text
    .split("\n")
    .flatMap((line) => NAMED_FILE.exec(line)?.[1] ?? (file.startsWith("src/") ? NAMED_PAGE.exec(line) : null) ?? []);
}
