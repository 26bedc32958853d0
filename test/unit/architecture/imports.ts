import path from "node:path/posix";
import ts from "@typescript/typescript6";

export interface SourceFile {
  /** The path relative to the repository, with `/` as the separator. */
  readonly path: string;
  readonly text: string;
}

/**
 * The layers of src/, lowest first. A file may import its own layer and lower rows, but no sibling in its row. All
 * features are one layer, in which they must not form a circle.
 */
const LAYERS: readonly (readonly string[])[] = [
  ["kit"],
  ["model"],
  ["simulation"],
  ["ports"],
  ["shell", "templates", "shell-analysis"],
  ["resources", "registration", "strategies", "observed"],
  ["desired"],
  ["units"],
  ["plan"],
  ["engine"],
  ["output"],
  ["workspace"],
  ["features"],
  ["cli"],
  ["main"],
];

/** Directories whose allowed imports are listed explicitly instead of following from their layer. */
const NARROWER: Readonly<Record<string, readonly string[]>> = {
  adapters: ["ports", "model", "simulation", "shell", "kit"],
  ports: ["simulation", "model", "kit"],
  shell: ["simulation", "model", "kit"],
  templates: ["model", "kit"],
  "shell-analysis": ["model", "kit"],
};

/** The packages that pure code may use, with the directories below src/ that may import each. */
const PURE_PACKAGES: Readonly<Record<string, readonly string[]>> = {
  zod: ["model", "resources", "desired", "features"],
  yaml: ["model", "templates", "resources", "desired", "features"],
  "@noble/hashes": ["kit", "templates"],
  "ipaddr.js": ["templates"],
  "minijinja-js": ["templates"],
  "node:crypto": ["plan/drift"],
  "node:vm": ["templates"],
  "node:process": ["templates"],
  "node:timers": ["features/sessions", "features/backups/restore"],
  "@cfworker/json-schema": ["desired"],
  croner: ["kit"],
  diff: ["plan", "features/plans", "features/revert"],
  unbash: ["shell-analysis", "resources"],
};

function isAdapter(file: string): boolean {
  return /^src\/(features\/[^/]+\/|simulation\/)?adapters\//.test(file);
}

/** Pure files compile without Node's types (tsconfig.pure.json), so the compiler rejects timers, process and console there. */
export function isPure(file: string): boolean {
  return !isAdapter(file) && !["cli", "main"].includes(layerOf(file));
}

/** Directories whose members are listed in an index.ts and must not import each other. */
const CATALOGUES = [
  "src/resources",
  "src/registration",
  "src/strategies",
  "src/resources/upgrade/runtimes",
  "src/shell/queries",
  "src/shell/operations",
];

/** Returns a `file: problem` line for each import that violates the layers in src/README.md. */
export function importViolations(files: readonly SourceFile[]): string[] {
  const edges = files.filter((file) => file.path.startsWith("src/")).flatMap(importsOf);
  const local = edges.filter((edge) => edge.local);
  const betweenFeatures = local
    .map(({ from, to }) => ({ from: featureOf(from), to: featureOf(to) }))
    .filter(({ from, to }) => from !== "" && to !== "" && from !== to);

  return [
    ...edges.flatMap((edge) => edgeProblem(edge) ?? []),
    ...catalogueProblems(edges),
    ...cycleProblems(local),
    ...new Set(cycleProblems(betweenFeatures)),
  ];
}

interface Edge {
  readonly from: string;
  /** A path under the repository, or a package or `node:` specifier. */
  readonly to: string;
  readonly local: boolean;
}

/** Lists every import of a file, including type imports, re-exports and `import()` expressions. */
function importsOf(file: SourceFile): Edge[] {
  return ts.preProcessFile(file.text, true, true).importedFiles.map(({ fileName }) => {
    const local = fileName.startsWith(".");
    return { from: file.path, to: local ? path.join(path.dirname(file.path), fileName) : fileName, local };
  });
}

function edgeProblem(edge: Edge): string | undefined {
  const from = layerOf(edge.from);
  if (!onMap(from)) return `${edge.from}: src/${from} is not on the map; give it a row here and in src/README.md`;
  if (!edge.local) return packageProblem(edge, from);
  if (!edge.to.startsWith("src/")) return `${edge.from}: imports ${edge.to}, which is outside src/`;

  const to = layerOf(edge.to);
  if (isAdapter(edge.to) && isPure(edge.from)) return `${edge.from}: ${from} must not import adapters (${edge.to})`;
  if (from === to || mayImport(from, to)) return undefined;
  return `${edge.from}: ${from} must not import ${to} (${edge.to})`;
}

function mayImport(from: string, to: string): boolean {
  if (to === "adapters") return from !== "main";
  const narrower = NARROWER[from];
  if (narrower !== undefined) return narrower.includes(to);
  return rowOf(to) < rowOf(from);
}

const rowOf = (directory: string): number => LAYERS.findIndex((names) => names.includes(directory));
const onMap = (directory: string): boolean => directory === "adapters" || rowOf(directory) !== -1;

function packageProblem(edge: Edge, from: string): string | undefined {
  if (!isPure(edge.from)) return undefined;
  const name = edge.to
    .split("/")
    .slice(0, edge.to.startsWith("@") ? 2 : 1)
    .join("/");
  if (PURE_PACKAGES[name]?.some((directory) => edge.from.startsWith(`src/${directory}/`))) return undefined;
  return `${edge.from}: ${from} must not import ${edge.to}`;
}

/**
 * Only index.ts may import the members that it lists (apart from the contract), and members must not import index.ts.
 */
function catalogueProblems(edges: readonly Edge[]): string[] {
  return CATALOGUES.flatMap((directory) => {
    const index = `${directory}/index.ts`;
    const shared = ["contract", "resource-type", "known-types", "capabilities/provides"].map(
      (name) => `${directory}/${name}.ts`,
    );
    const inside = (file: string) => file.startsWith(`${directory}/`) && !shared.includes(file);
    const lists = [index, `${directory}/catalogue.ts`];
    const members = new Set(
      edges.filter((edge) => lists.includes(edge.from) && inside(edge.to)).map((edge) => edge.to),
    );
    return edges
      .filter(
        (edge) => (members.has(edge.to) && !lists.includes(edge.from)) || (members.has(edge.from) && edge.to === index),
      )
      .map((edge) => `${edge.from}: imports ${edge.to}; members of a catalogue are reached through its index only`);
  });
}

function cycleProblems(edges: readonly Pick<Edge, "from" | "to">[]): string[] {
  const targets = new Map<string, string[]>();
  for (const { from, to } of edges) targets.set(from, [...(targets.get(from) ?? []), to]);
  const finished = new Set<string>();
  const problems: string[] = [];
  const visit = (file: string, trail: readonly string[]): void => {
    if (trail.includes(file))
      problems.push(`${file}: imports itself by way of ${trail.slice(trail.indexOf(file) + 1).join(", ")}`);
    if (finished.has(file) || trail.includes(file)) return;
    for (const target of targets.get(file) ?? []) visit(target, [...trail, file]);
    finished.add(file);
  };
  for (const file of targets.keys()) visit(file, []);
  return problems;
}

/** Returns `plan` for files in src/plan/, and `main` for files directly in src/. The simulation's adapters count as adapters. */
function layerOf(file: string): string {
  if (file.startsWith("src/simulation/adapters/")) return "adapters";
  return path.dirname(file).split("/")[1] ?? "main";
}

/** Returns the directory of a file's feature, or "" outside the features. */
function featureOf(file: string): string {
  return /^src\/features\/[^/]+/.exec(file)?.[0] ?? "";
}
