import type { TemplateValue } from "../../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import type { ImportedResourceFields } from "../modules/module.ts";
import type { ShippedSource } from "../shipped-files.ts";
import type { TaskTranslation } from "../translate-step.ts";
import { ansibleList, containsJinja } from "../values.ts";

/** A resource whose path is in the directory of a stack. `name` is empty for that directory itself. */
interface ProjectResource {
  readonly name: string;
  readonly fields: ImportedResourceFields;
  readonly from: TaskTranslation;
}

export interface ProjectFile {
  readonly content: ShippedSource;
  readonly isTemplate: boolean;
  readonly mode: TemplateValue | undefined;
}

export interface ProjectFiles {
  readonly files: ReadonlyMap<string, ProjectFile>;
  /** The resources that the stack replaces. */
  readonly absorbed: readonly ProjectResource[];
  /** The absorbed resources with an owner or mode that a stack cannot keep. */
  readonly altered: readonly string[];
}

/** The files that Compose itself is likely to read, and that therefore have to be in the stack's source. */
const READ_BY_COMPOSE = /(^|\/)(docker-)?compose[^/]*\.ya?ml$|(^|[/.])env$/;

/** Returns a path with constant variables substituted, in a form that can be compared. */
export function comparablePath(path: TemplateValue | undefined, { settle }: TaskTranslation): string {
  return settle(String(path))
    .replace(/\{\{\s*(.*?)\s*\}\}/g, "{{ $1 }}")
    .replace(/\/+(?=\/|$)/g, "");
}

/**
 * Finds what `earlier` tasks write into a stack's directory. A file that the source cannot describe, such as one of
 * another owner, stays a resource of its own unless Compose has to read it.
 */
export function findProjectFiles(
  stack: ImportedResourceFields,
  directory: string,
  earlier: readonly TaskTranslation[],
): ProjectFiles {
  const resources = earlier.flatMap((from) =>
    from.resources.flatMap((fields) => {
      const path = comparablePath(fields.path, from);
      const isInside = /^(file|directory)$/.test(String(fields.type)) && `${path}/`.startsWith(`${directory}/`);
      return isInside ? { name: path.slice(directory.length + 1), fields, from } : [];
    }),
  );

  const isNeeded = (name: string): boolean => READ_BY_COMPOSE.test(name) || ansibleList(stack.files).includes(name);
  const files = new Map<string, ProjectFile>();
  const absorbed = resources.filter((resource) => {
    const own = filesOf(resource);
    const needed = [...own.keys()].find(isNeeded);
    const obstacle = findObstacle(resource, stack, resources);
    if (needed !== undefined && obstacle !== null)
      untranslatable(`${needed} ${obstacle}`, "Write a compose resource, with that file in its source.");

    const isAltering = resources.some(
      (other) => other.name !== "" && contains(other, resource.name) && hasOwnAttributes(other),
    );
    if (own.size === 0 || (needed === undefined && (obstacle !== null || isAltering))) return false;

    for (const [name, file] of own) files.set(name, file);
    return true;
  });

  const directories = resources.filter(
    (resource) =>
      resource.fields.type === "directory" &&
      !absorbed.includes(resource) &&
      [...files.keys()].some((name) => contains(resource, name)),
  );
  const all = [...directories, ...absorbed];
  return { files, absorbed: all, altered: all.filter(hasOwnAttributes).map(({ fields }) => String(fields.path)) };
}

function contains({ name }: ProjectResource, other: string): boolean {
  return name === "" || `${other}/`.startsWith(`${name}/`);
}

function hasOwnAttributes({ fields: { type, owner, group, mode, validate } }: ProjectResource): boolean {
  const hasOwnMode = type === "directory" && !/^0?755$/.test(String(mode ?? "0755"));
  return hasOwnMode || (owner ?? group ?? validate) !== undefined;
}

/** Returns why a resource cannot become a part of the stack, or null. */
function findObstacle(
  { name, fields }: ProjectResource,
  stack: ImportedResourceFields,
  all: readonly ProjectResource[],
): string | null {
  if (fields.for_each !== undefined || containsJinja(name) || containsJinja(fields.source))
    return "is chosen by a variable or a loop";
  if (ansibleList(fields.when).some((entry) => !ansibleList(stack.when).includes(entry)))
    return "has a condition of its own";
  if (fields.create_only !== undefined) return "is written only once";
  if (typeof fields.content === "object") return "is a secret as a whole";
  const isShared = fields.type === "file" && all.some((other) => other.name === name && other.fields !== fields);
  return isShared ? "is written by several tasks" : null;
}

function filesOf({ name, fields, from }: ProjectResource): ReadonlyMap<string, ProjectFile> {
  const { type, source, content, template, mode, file_mode } = fields;
  if ((source ?? content) === undefined) return new Map();
  if (type === "file") {
    const shipped = from.files.get(String(source)) ?? { text: String(content) };
    return new Map([[name, { content: shipped, isTemplate: template === true, mode }]]);
  }

  const tree = [...from.files].filter(([stored]) => stored.startsWith(`${String(source)}/`));
  return new Map(
    tree.map(([stored, shipped]) => [
      (name + stored.slice(String(source).length)).replace(/^\//, ""),
      { content: shipped, isTemplate: false, mode: file_mode },
    ]),
  );
}
