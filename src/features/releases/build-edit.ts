import { readRoleEntry } from "../../desired/draft.ts";
import { guardedEdit, isAlready } from "../../desired/edit/guarded-edit.ts";
import { incrementVersions } from "../../desired/edit/increment-versions.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { referencesOf, toRealWrites } from "../../desired/edit/referenced-writes.ts";
import { roleFilesDirectory, roleManifestPath } from "../../desired/layout.ts";
import { isWithin } from "../../kit/paths.ts";
import { repositoryPathOf } from "../../model/desired-paths.ts";
import type { FileContent } from "../../model/file-content.ts";
import { ReleaseError } from "../../model/release-error.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import { type DesiredFiles, referencedPathOf } from "../../ports/desired-files.ts";
import { isDevelopmentFile, listWrittenStacks, type WrittenStack } from "../../resources/compose/written-stacks.ts";
import { readValue, setValue, TEMPLATE_SYNTAX } from "./set-value.ts";

/** What one commit of an application brings to a role. */
export interface BuildContent {
  readonly role: string;
  /** The only stack that it concerns, or null for any. */
  readonly stack: string | null;
  readonly values: ReadonlyMap<string, string>;
  /** The files for the stack's source, or null to leave that alone. Links and submodules have no content. */
  readonly files: ReadonlyMap<string, FileContent | undefined> | null;
  /** Set if those files are in the fleet's repository: their directory and the fleet's, each empty or ending with a slash. */
  readonly origin: { readonly directory: string; readonly fleet: string } | null;
}

export interface BuildEdit {
  /** The writes to real paths, with the counters. There are none if the role already declares the build. */
  readonly writes: readonly FileWrite[];
  /** Each changed file by its real path, and by its name within the role. */
  readonly changedFiles: readonly { readonly path: string; readonly name: string }[];
  /** The names of the values that change. */
  readonly changedValues: readonly string[];
  /** Whether a copied file changes. */
  readonly changesCopies: boolean;
  /** The listed paths that releases have copied, and so may delete. */
  readonly copied: readonly string[];
}

/** Writes a build into its role. The result is not validated here, because only the pull request may show the errors. */
export function editForBuild(files: DesiredFiles, build: BuildContent, copiedBefore: readonly string[]): BuildEdit {
  const stacks = selectStacks(files, build);
  const copies = build.files === null ? [] : copyFiles(files, build, stacks, copiedBefore);

  const writes = new Map(copies.map((write) => [write.path, write]));
  const changedValues: string[] = [];
  for (const [name, value] of build.values) {
    const edited = overlayWrites(files, [...writes.values()]);
    const write = setValue(edited, { role: build.role, stacks, name, value });
    writes.set(write.path, write);
    if (!isAlready(edited, write)) changedValues.push(name);
  }

  const known = new Set([...copiedBefore, ...copies.map(({ path }) => path)]);
  const copied = [...known].filter((path) => writes.get(path)?.text !== null).sort();
  const changes = [...writes.values()].filter((write) => !isAlready(files, write));
  const edit = { copied, changedValues, changesCopies: copies.some((write) => !isAlready(files, write)) };
  if (changes.length === 0) return { ...edit, writes: [], changedFiles: [] };

  const generation = guardedEdit(files, { generation: null }, () => ({ writes: [] }), "").writes;
  const counted = [...generation, ...incrementVersions(files, changes)];
  const after = overlayWrites(files, counted);
  const changedFiles = counted.map(({ path }) => ({
    path: after.storedAs?.get(path) ?? files.storedAs?.get(path) ?? path,
    name: path.replace(roleFilesDirectory(build.role), ""),
  }));
  return { ...edit, writes: toRealWrites(files, after, counted), changedFiles };
}

/** Returns a view of the files in which one value of a build is replaced. */
export function overlayValue(files: DesiredFiles, build: BuildContent, name: string, value: string): DesiredFiles {
  return overlayWrites(files, [setValue(files, { role: build.role, stacks: selectStacks(files, build), name, value })]);
}

/** Names the role's stacks that a build leaves alone. Without `--stack`, a value in `vars` may reach any of them. */
export function listUntouchedStacks(files: DesiredFiles, build: BuildContent): readonly string[] {
  const names = selectStacks(files, { ...build, stack: null }).map(({ name }) => name);
  if (build.stack !== null) return names.filter((name) => name !== build.stack);
  if (build.files !== null) return [];

  const variables = [...build.values.keys()];
  return names.filter((stack) => variables.every((name) => readValue(files, { ...build, stack }, name) === undefined));
}

function selectStacks(files: DesiredFiles, { role, stack }: BuildContent): readonly WrittenStack[] {
  const entry = readRoleEntry(files, role).value;
  if (entry === null)
    throw new ReleaseError(`the fleet has no role ${role}`, {
      code: "unknown-role",
      hint: `check the name, or merge ${roleManifestPath(role)} first`,
    });

  const written = listWrittenStacks(entry.source.value.resources);
  const stacks = written.filter(({ name }) => stack === null || name === stack);
  if (stack !== null && stacks.length === 0)
    refuseFiles(`the role ${role} has no stack ${stack}`, `use a name from ${roleManifestPath(role)}`);
  return stacks;
}

function copyFiles(
  files: DesiredFiles,
  build: BuildContent,
  [stack, other]: readonly WrittenStack[],
  copiedBefore: readonly string[],
): readonly FileWrite[] {
  if (other !== undefined) refuseFiles(`the role ${build.role} has several stacks`, "choose one with --stack");
  if (stack === undefined || TEMPLATE_SYNTAX.test(stack.source))
    refuseFiles(`the role ${build.role} has no stack with a literal source`, "declare one, or leave out --files");

  const directory = roleFilesDirectory(build.role) + stack.source;
  const references = referencesOf(files);
  const isShipped = (name: string): boolean =>
    !stack.isReferenced || repositoryPathOf(references, `${directory}/${name}`) !== undefined;
  const wanted = [...(build.files ?? [])].filter(([name]) => isShipped(name) && !isDevelopmentFile(stack, name));
  if (wanted.length === 0)
    refuseFiles(
      "the directory of --files has no committed file to copy",
      "name the directory of the Compose file, from the root of the application's repository",
    );

  // Main has its own files already, and a late job would replace them with older ones.
  const { origin } = build;
  const isOwnOrigin = (name: string): boolean =>
    origin !== null &&
    origin.directory + name ===
      (repositoryPathOf(references, `${directory}/${name}`) ?? `${origin.fleet}${directory}/${name}`);
  if (wanted.every(([name]) => isOwnOrigin(name))) return [];

  const copies = wanted.map(([name, content]): FileWrite => {
    if (content === undefined) refuseFiles(`${name} is a link or a submodule`, "commit the file itself");

    // An application's file of the same name is usually for development.
    const path = `${directory}/${name}`;
    const existing = files.read(path);
    const isReplaced = existing !== undefined && existing.sha256 !== content.sha256;
    const isAddition = stack.isReferenced && referencedPathOf(files, path) === undefined;
    const belongsToFleet = (isAddition || stack.templates.includes(name)) && !copiedBefore.includes(path);
    if (isReplaced && belongsToFleet)
      refuseFiles(
        `${name} would replace the fleet's own version, which no release has copied`,
        "move it out of the directory of --files, or release it once with the fleet's content",
      );

    return { path, text: content.bytes(), isExecutable: content.isExecutable === true };
  });

  const present = new Set(copies.map(({ path }) => path));
  const deleted = copiedBefore.filter((path) => isWithin(path, directory) && !present.has(path));
  return [...deleted.map((path) => ({ path, text: null })), ...copies];
}

function refuseFiles(message: string, hint: string): never {
  throw new ReleaseError(message, { code: "release-files", hint });
}
