import { baseName } from "../../../kit/paths.ts";
import { textContent } from "../../../model/text-content.ts";
import { dependenciesIn, dependencyName, roleTasks, textOf } from "../../../resources/ansible-role/analyze-role.ts";
import { shortModuleName } from "../../../resources/ansible-role/role-tasks.ts";
import { collectionOf } from "../playbooks/collections.ts";
import type { ImportNote } from "../playbooks/findings.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { escapePattern } from "../playbooks/values.ts";
import { type BridgeObstacle, obstacleAt } from "./obstacles.ts";
import type { CopiedFile } from "./withheld-secrets.ts";

/**
 * Makes a file name the roles of installed collections by their last names, under which they are shipped beside it. A
 * role whose last name is taken keeps its full name, and comes from the node's own collection.
 */
export function withShippedRoleNames(project: AnsibleProject, file: CopiedFile): CopiedFile {
  const included = roleTasks([file]).filter((task) => /^(include|import)_role$/.test(shortModuleName(task)));
  const names = [...included.map(({ args }) => String(args.name)), ...dependenciesIn(file).map(dependencyName)];

  const collectionRoles = new Map<string, string>();
  let text = textOf(file);
  for (const name of new Set(names)) {
    const directory = project.findCollectionRole(name);
    if (directory === undefined) continue;

    const short = baseName(directory);
    const isTaken = project.find(project.source.rolePaths, short) !== undefined || collectionRoles.has(short);
    const isOwnName = file.name.startsWith(`${short}/`) && !file.path?.startsWith(`${directory}/`);
    if (isTaken || isOwnName) continue;

    collectionRoles.set(short, directory);
    const asRoleName = `(?<=(?:\\b(?:name|role)["']?\\s*[:=]|[-[,])\\s*["']?)${escapePattern(name)}(?![\\w.]|\\s*:)`;
    text = text.replace(new RegExp(asRoleName, "g"), short);
  }
  return collectionRoles.size === 0 ? file : { ...file, content: textContent(text), collectionRoles };
}

/** Outside its collection, a role finds the collection's modules only by their full names. */
export function unqualifiedModules(project: AnsibleProject, files: readonly CopiedFile[]): readonly BridgeObstacle[] {
  return files.flatMap((file) => {
    const collection = collectionOf(file.path ?? "");
    if (collection === null) return [];

    const own = roleTasks([file]).filter(({ module }) => project.collectionHasModule(collection, module));
    return own.map(({ module, line }) =>
      obstacleAt(
        { file: project.shown(file.path ?? ""), line },
        `the module ${module} belongs to the collection ${collection.name}, and the copy of the role is outside it`,
        `Write ${collection.name}.${module}, and import again.`,
      ),
    );
  });
}

/** Returns a note for each collection from which a role was copied, if the copy still needs some part of it. */
export function neededCollections(project: AnsibleProject, files: readonly CopiedFile[]): readonly ImportNote[] {
  return files.flatMap((file) => {
    const name = collectionOf(file.path ?? "")?.name;
    const [part] =
      name === undefined
        ? []
        : (new RegExp(`^[^#\\n]*?\\b(${escapePattern(name)}\\.\\w+)`, "m").exec(textOf(file))?.slice(1) ?? []);
    if (part === undefined) return [];

    return project
      .linesWith(part, [file.path ?? ""])
      .slice(0, 1)
      .map((place) => ({
        ...place,
        reason: `the bridged role needs ${part} on the node`,
        instead: `Install the collection ${name} there: rollcall manual reference/ansible-bridge`,
      }));
  });
}
