import { isMap, isScalar, isSeq } from "yaml";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { roleFilesDirectory } from "../../../desired/layout.ts";
import { obstacleToAdding } from "../../../desired/vendor/vendor-edits.ts";
import { editVendorFile, readVendorFile, type VendorEntry } from "../../../desired/vendor/vendor-file.ts";
import { hashOfTarget } from "../../../desired/vendor/vendored-content.ts";
import { directoryOf } from "../../../kit/paths.ts";
import { toValidName } from "../../../model/valid-name.ts";
import { refSchema, sourceSchema, treePathSchema } from "../../../model/vendor-source.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { mapEntries, parseAnsibleYaml } from "../inventory/ansible-yaml.ts";
import type { SourcePlace } from "./findings.ts";
import type { AnsibleProject } from "./project.ts";

/** A role or collection of a requirements.yml. */
export interface Requirement extends SourcePlace {
  readonly name: string;
  readonly kind: "role" | "collection";
  /** Its git address, or null if it has none that can be vendored. */
  readonly source: string | null;
  readonly ref: string | null;
  /** The directories for which roster/vendor.yaml records it. */
  readonly into: readonly string[];
  /** True if the import copied it there. */
  readonly isCopied: boolean;
}

type Listed = Omit<Requirement, "into" | "isCopied">;

const FILES = ["", "roles/", "collections/"].flatMap((directory) => [
  `${directory}requirements.yml`,
  `${directory}requirements.yaml`,
]);

/**
 * Records the git sources of a project's requirements. A bridged role is recorded where the import copied it, and any
 * other where `vendor update` can fetch it. They are looked for in each directory from the root to the `imported` playbooks and roles.
 */
export function recordRequirements(
  project: AnsibleProject,
  imported: readonly string[],
  files: DesiredFiles,
  writes: readonly FileWrite[],
): { readonly requirements: readonly Requirement[]; readonly writes: readonly FileWrite[] } {
  const { root } = project.source;
  const directories = [root, ...imported.flatMap((path) => directoriesUpTo(root, directoryOf(path)))];
  const paths = new Set(directories.flatMap((directory) => FILES.map((name) => `${directory}/${name}`)));
  const listed = [...paths].flatMap((path) => readRequirements(project, path, []));
  const after = overlayWrites(files, writes);
  const recorded = readVendorFile(files).entries;

  const entries: VendorEntry[] = [];
  const requirements = listed.map((requirement): Requirement => {
    const { name, source, ref } = requirement;
    if (source === null) return { ...requirement, into: [], isCopied: false };

    const copies = copiesOf(name, writes);
    const known = recorded.filter(({ record }) => record.source === source).map((entry) => entry.name);
    const places = copies.length > 0 || known.length > 0 ? copies : [roleFilesDirectory(toValidName(name)) + name];
    const usable = places
      .map((place) => ({ section: "trees", name: place }) as const)
      .filter((target) => treePathSchema.safeParse(target.name).success)
      .filter((target) => copies.length > 0 || obstacleToAdding(after, target) === null);

    for (const target of usable) {
      const sha256 = copies.length > 0 ? hashOfTarget(target, after) : undefined;
      entries.push({ ...target, record: { source, ref: ref ?? undefined, sha256 } });
    }

    const into = [...new Set([...known, ...usable.map((target) => target.name)])];
    return { ...requirement, into, isCopied: copies.length > 0 };
  });
  const isWritten = entries.length > 0 && writes.length > 0;
  return { requirements, writes: isWritten ? [...writes, editVendorFile(files, entries)] : writes };
}

function directoriesUpTo(root: string, directory: string): readonly string[] {
  return directory.startsWith(`${root}/`) ? [...directoriesUpTo(root, directoryOf(directory)), directory] : [directory];
}

/** Finds the directories into which the bridge copied an Ansible role with its tasks. */
function copiesOf(name: string, writes: readonly FileWrite[]): readonly string[] {
  const directories = writes.flatMap(
    ({ path }) => /^(host-roles\/[^/]+\/files\/.+?)\/tasks\/main\b[^/]*$/.exec(path)?.[1] ?? [],
  );
  return [...new Set(directories.filter((directory) => directory.endsWith(`/${name}`)))];
}

/** Scalars are read as written, because a version such as 1.10 is no number. */
function readRequirements(project: AnsibleProject, path: string, including: readonly string[]): readonly Listed[] {
  if (project.source.kind(path) !== "file" || including.includes(path)) return [];

  const file = project.shown(path);
  const parsed = parseAnsibleYaml(project.text(path));
  if ("line" in parsed) {
    project.note(
      { file, line: parsed.line },
      { reason: "this is not valid YAML, so no source was recorded", instead: "Fix the file and import again." },
    );
    return [];
  }

  const sections = isSeq(parsed.root) ? new Map([["roles", parsed.root]]) : mapEntries(parsed.root);
  return (["role", "collection"] as const).flatMap((kind) => {
    const list = sections.get(`${kind}s`);
    return (isSeq(list) ? list.items : []).flatMap((item) => {
      const fields = fieldsOf(item);
      const included = fields.get("include");
      if (included !== undefined) {
        // The path starts from wherever ansible-galaxy is run.
        const found = [project.source.root, directoryOf(path)]
          .map((directory) => project.source.resolve(directory, included))
          .find((candidate) => project.source.kind(candidate) === "file");
        return found === undefined ? [] : readRequirements(project, found, [...including, path]);
      }

      const line = parsed.lineAt(isMap(item) || isScalar(item) ? (item.range?.[0] ?? 0) : 0);
      return { file, line, kind, ...describe(fields, kind) };
    });
  });
}

function fieldsOf(item: unknown): ReadonlyMap<string, string> {
  if (isScalar(item)) return new Map([["src", String(item.value)]]);
  return new Map(
    [...mapEntries(item)].flatMap(([key, value]) => (isScalar(value) ? [[key, String(value.value ?? "")]] : [])),
  );
}

/** Follows ansible-galaxy: `src` can be `[git+]ADDRESS[,VERSION[,NAME]]`, and an address of GitHub is git unless it is an archive. */
function describe(fields: ReadonlyMap<string, string>, kind: Listed["kind"]): Pick<Listed, "name" | "source" | "ref"> {
  const [written = "", version, given] = (fields.get("src") ?? fields.get("name") ?? fields.get("role") ?? "")
    .split(",")
    .map((part) => part.trim());
  const address = written.replace(/^git\+/, "");
  const isGit =
    fields.get("scm") === "git" || address !== written || /\.git$|^git@|github\.com(?!.*\.tar\.gz$)/.test(address);

  const lastPart = address
    .replace(/[?#].*|\/+$/g, "")
    .replace(/^.*[/:@]/, "")
    .replace(/\.(git|tar\.gz)$/, "");
  const name = (fields.has("src") ? fields.get("name") : undefined) || given || lastPart;

  const ref = fields.get("version") || version || null;
  const isUsable =
    isGit &&
    kind === "role" &&
    sourceSchema.safeParse(address).success &&
    (ref === null || refSchema.safeParse(ref).success);
  return { name, source: isUsable ? address : null, ref: ref === "HEAD" ? null : ref };
}
