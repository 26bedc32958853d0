import { baseName } from "../../../kit/paths.ts";
import { analyzeRole, roleTasks } from "../../../resources/ansible-role/analyze-role.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { containsJinja, parentDirectoryOf } from "../playbooks/values.ts";
import { type FileReference, referencesIn } from "./file-references.ts";
import { type CopiedFile, copyFile } from "./withheld-secrets.ts";

/** A file or directory of the project, and where it is on a node if the playbook's directory had the same path there. */
interface Location {
  readonly path: string;
  readonly onNode: string;
}

/** The roles that are shipped already. */
export interface ShippedRoles {
  /** The directory of each role, by its name. */
  readonly directories: ReadonlyMap<string, string>;
  readonly files: ShippedFiles;
}

const PLAYBOOK_DIRECTORY = /^\{\{\s*playbook_dir\s*\}\}\//;
const SYSTEM_NAME = /^\{\{[^}]*(os_family|distribution|system|pkg_mgr)/;
const ROLE_DIRECTORY = /^\{\{\s*role_path\s*\}\}\//;

/**
 * Returns the files outside the shipped roles that these references need, directly or through each other. Each is named
 * by its place relative to the playbook, such as `./files/motd` or `./../keys/ana.pub`. The references that are `outside`
 * name a path of the controller, and those that are `absent` have a fixed name that no file has.
 */
export function playbookFiles(
  project: AnsibleProject,
  playbookDirectory: string,
  roles: ShippedRoles,
  start: readonly FileReference[],
): {
  readonly files: readonly CopiedFile[];
  readonly outside: readonly FileReference[];
  readonly absent: readonly FileReference[];
} {
  const found = new Map<string, CopiedFile>();
  const sources = new Map<string, Location>();
  const shipped = new Set(roles.files.map(({ name }) => `./roles/${name}`));

  const references = [...start];
  const absent: FileReference[] = [];
  const isOutside = ({ name }: FileReference): boolean => /^[/~]/.test(name);
  for (const reference of references) {
    if (isOutside(reference)) continue;
    const searched = searchedDirectories(playbookDirectory, roles, reference, sources.get(reference.from));
    const locations = locate(project, searched, reference);
    const isFixed = !containsJinja(searchedName(reference.name));
    if (locations.length === 0 && isFixed && !reference.isOptional) absent.push(reference);

    for (const location of locations) {
      const name = `./${relativePath(playbookDirectory, location.onNode)}`;
      if (shipped.has(name) || found.has(name)) continue;
      const file = copyFile(project, location.path, name, reference.subdirectory);
      found.set(name, file);
      sources.set(name, location);
      references.push(...referencesIn([file]));
    }
  }
  return { files: [...found.values()], outside: references.filter(isOutside), absent };
}

function relativePath(directory: string, path: string): string {
  if (path.startsWith(`${directory}/`)) return path.slice(directory.length + 1);
  return `../${relativePath(parentDirectoryOf(directory), path)}`;
}

/** Returns the directories in which Ansible looks for a file, in its order. */
function searchedDirectories(
  playbookDirectory: string,
  roles: ShippedRoles,
  { name, subdirectory, from }: FileReference,
  source: Location | undefined,
): readonly Location[] {
  const below = ({ path, onNode }: Location, part: string): Location => ({
    path: `${path}/${part}`,
    onNode: `${onNode}/${part}`,
  });

  // Without a fixed start, the name would match unrelated files of these directories.
  const whole = (directory: Location): readonly Location[] => (name.startsWith("{") ? [] : [directory]);
  const playbook = { path: playbookDirectory, onNode: playbookDirectory };
  if (PLAYBOOK_DIRECTORY.test(name)) return [playbook];

  const [owner = "", ...inner] = from.split("/").slice(0, -1);
  const directory = roles.directories.get(owner);
  const role = directory === undefined ? null : { path: directory, onNode: `${playbookDirectory}/roles/${owner}` };
  if (ROLE_DIRECTORY.test(name)) return role === null ? [] : [role];

  return [
    ...(source === undefined
      ? []
      : [{ path: parentDirectoryOf(source.path), onNode: parentDirectoryOf(source.onNode) }]),
    ...(role === null ? [] : [below(role, subdirectory), ...whole(role), ...whole(below(role, inner.join("/")))]),
    below(playbook, subdirectory),
    ...whole(playbook),
  ];
}

function searchedName(written: string): string {
  return written.replace(PLAYBOOK_DIRECTORY, "").replace(ROLE_DIRECTORY, "").replaceAll("*", "{{ any }}");
}

function locate(
  project: AnsibleProject,
  directories: readonly Location[],
  { name: written, isOptional }: FileReference,
): readonly Location[] {
  const { source } = project;
  const name = searchedName(written);
  // A name that is only a variable could match any file.
  if (/^(\{\{[^}]*\}\}\/?)+$/.test(name)) return [];

  const matches = directories.map(({ path, onNode }) =>
    project.candidates([path], name).map((file) => ({ path: file.path, onNode: source.resolve(onNode, file.name) })),
  );

  // A name that starts with a variable matches much, so only its nearest matches count, unless a miss would go
  // unnoticed. A role has its own files for operating systems.
  const isOpen = containsJinja(name) && (!name.startsWith("{") || (isOptional && !SYSTEM_NAME.test(name)));
  return (isOpen ? matches.flat() : (matches.find((found) => found.length > 0) ?? [])).flatMap(({ path, onNode }) =>
    source.kind(path) === "directory"
      ? source.list(path).map((file) => ({ path: `${path}/${file}`, onNode: `${onNode}/${file}` }))
      : { path, onNode },
  );
}

/** Returns the project's own modules and plugins that these files name. Ansible also loads them from beside the playbook. */
export function listProjectPlugins(
  project: AnsibleProject,
  playbookDirectory: string,
  files: ShippedFiles,
): ShippedFiles {
  const { source } = project;
  const words = new Set([
    ...roleTasks(files).map(({ module }) => module),
    ...(analyzeRole(files).expressions.match(/\w+/g) ?? []),
  ]);

  return ["library", "filter_plugins", "test_plugins", "lookup_plugins", "action_plugins"].flatMap((kind) => {
    const configured =
      source.settings
        .get(kind)
        ?.split(":")
        .map((directory) => source.resolve(source.root, directory)) ?? [];

    const paths = [...new Set([`${playbookDirectory}/${kind}`, ...configured])].flatMap((directory) =>
      source
        .list(directory)
        .filter((name) => !/\.pyc$/.test(name))
        .map((name) => `${directory}/${name}`),
    );

    const namesOf = (path: string): readonly string[] =>
      /^(filter|test)/.test(kind)
        ? [...project.text(path).matchAll(/["'](\w+)["']\s*:\s*(?:self\.)?[a-z_]\w*\s*[,}\n]/g)].map(
            ([, name = ""]) => name,
          )
        : [baseName(path).replace(/\.\w+$/, "")];
    const used = paths.filter((path) => namesOf(path).some((name) => words.has(name)));

    return [
      ...new Map(
        used.map((path) => [baseName(path), copyFile(project, path, `./${kind}/${baseName(path)}`, kind)]),
      ).values(),
    ];
  });
}
