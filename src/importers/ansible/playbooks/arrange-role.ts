import type { TemplateValue } from "../../../templates/jinja/value.ts";
import type { ImportedResourceFields } from "./modules/module.ts";
import { readsLoopItem } from "./task-scope.ts";
import type { TranslatedRole } from "./translate-role.ts";
import type { TaskTranslation } from "./translate-step.ts";
import {
  ansibleList,
  availableName,
  containsJinja,
  isSameJson,
  joinConditions,
  parenthesize,
  slugify,
  toJinjaExpression,
} from "./values.ts";

/**
 * One entry of an imported role, with the tasks that produced it. `fields` is null for a task that is kept as a
 * comment.
 */
export interface ImportedRoleEntry {
  readonly from: TaskTranslation[];
  fields: ImportedResourceFields | null;
}

type Resource = ImportedRoleEntry & { fields: ImportedResourceFields };

/**
 * Turns translated tasks into an ordered list of resources: merges duplicates, connects handlers, and moves systemd
 * units after their triggers.
 */
export function arrangeRole(role: TranslatedRole): readonly ImportedRoleEntry[] {
  const items: ImportedRoleEntry[] = [];
  for (const translation of role.translations) {
    const triggers = resourcesIn(items).filter(({ from }) => from.some((one) => translation.triggers?.includes(one)));
    if (translation.triggers !== undefined && translation.resources.length > 0 && triggers.length === 0)
      translation.obstacle ??= {
        reason: "no task that triggers it was translated",
        instead: "Add restarts, reloads or run_on when you write those.",
      };
    if (translation.obstacle !== null) {
      items.push({ from: [translation], fields: null });
      continue;
    }
    for (const fields of translation.resources) {
      add(items, triggers.length === 0 ? { ...fields } : connect(fields, triggers, items), translation);
    }
  }
  for (const unit of resourcesIn(items).filter(({ fields }) => fields.type === "systemd_unit")) {
    const isLate = unit.from.some((one) => role.lateUnits.has(one));
    const last = items.findLastIndex(
      ({ fields }) =>
        isLate || [...ansibleList(fields?.restarts), ...ansibleList(fields?.reloads)].includes(unit.fields.name ?? ""),
    );
    if (last > items.indexOf(unit)) items.splice(last, 0, ...items.splice(items.indexOf(unit), 1));
  }
  nameCommands(items);
  return items;
}

function resourcesIn(items: readonly ImportedRoleEntry[]): Resource[] {
  return items.filter((item): item is Resource => item.fields !== null);
}

function identity({ type, path, name, names, run, match, line, for_each, cwd, user }: ImportedResourceFields): string {
  return JSON.stringify([type, path, name, names, run, match ?? line, for_each, cwd, user]);
}

/**
 * Adds a resource, or merges it into an earlier resource with the same identity and condition. Validation reports
 * contradictions later.
 */
function add(items: ImportedRoleEntry[], fields: ImportedResourceFields, translation: TaskTranslation): void {
  const stated = Object.entries(fields).filter(([key, value]) => value !== undefined && key !== "when");
  const isAdded = (key: string, earlier: ImportedResourceFields): boolean =>
    (key === "authorized_keys" || key === "run_on" || (key === "groups" && fields.append === true)) &&
    earlier[key] !== undefined;
  const key = identity(fields);
  const earlier = resourcesIn(items).find(({ fields: other }) => {
    if (other.type !== fields.type || identity(other) !== key || fields.run_on !== undefined) return false;
    const isImplied =
      ansibleList(other.when).every((one) => ansibleList(fields.when).includes(one)) &&
      stated.every(([name, value]) => isSameJson(other[name], value));
    const agrees = stated.every(
      ([name, value]) =>
        isAdded(name, other) || /^(owner|group|mode)$/.test(name) || isSameJson(other[name] ?? value, value),
    );
    const isReplaced =
      (other.state === "absent") !== (fields.state === "absent") ||
      ((fields.content ?? fields.source) !== undefined && !isImplied);
    return !isReplaced && (isImplied || (agrees && isSameJson(ansibleList(other.when), ansibleList(fields.when))));
  });
  if (earlier === undefined) {
    items.push({ from: [translation], fields });
    return;
  }
  if (!earlier.from.includes(translation)) earlier.from.push(translation);
  for (const [name, value] of stated)
    earlier.fields[name] = isAdded(name, earlier.fields) ? joined(earlier.fields[name] ?? [], value ?? []) : value;
  // The groups that an account joins may have been created since its first task.
  if (fields.type === "user" && (fields.groups ?? fields.group) !== undefined) {
    const groups = resourcesIn(items.slice(items.indexOf(earlier))).filter((item) => item.fields.type === "group");
    for (const group of groups) items.splice(items.indexOf(earlier), 0, ...items.splice(items.indexOf(group), 1));
  }
}

function joined(one: TemplateValue, other: TemplateValue): TemplateValue {
  return Array.isArray(one) && Array.isArray(other)
    ? [...new Set([...one, ...other])]
    : `{{ ${toJinjaExpression(one)} + ${toJinjaExpression(other)} }}`;
}

/** Links a handler to the resources that notify it, and returns the resource that replaces the handler. */
function connect(
  fields: ImportedResourceFields,
  triggers: readonly Resource[],
  items: readonly ImportedRoleEntry[],
): ImportedResourceFields {
  const own = ansibleList(fields.when).map(String);
  const when = [...new Set([...anyDeclared(triggers), ...own])];
  if (fields.type === "command")
    return (fields.creates ?? fields.unless) === undefined
      ? { ...fields, when, run_on: triggers.map((trigger) => idOf(trigger, items)) }
      : { ...fields, when };
  const key = { restarted: "restarts", reloaded: "reloads" }[String(fields.state)];
  if (key === undefined) return { ...fields, when };
  const units = [fields.name ?? ""];
  for (const { fields: trigger } of triggers.filter((one) => identity(one.fields) !== identity(fields))) {
    const isCertain = own.every((condition) => ansibleList(trigger.when).includes(condition));
    const value = isCertain ? units : `{{ ${toJinjaExpression(units)} if ${joinConditions(own)} else [] }}`;
    trigger[key] = trigger[key] === undefined ? value : joined(trigger[key], value);
  }
  return { ...fields, when, state: "started" };
}

/** The conditions under which a node has at least one of these resources. Those that depend on a loop's item count as true. */
function anyDeclared(resources: readonly Resource[]): readonly string[] {
  const cases = resources.map(({ fields: { when, for_each } }) => [
    ...ansibleList(when)
      .map(String)
      .filter((condition) => !readsLoopItem(`{{ ${condition} }}`)),
    ...(typeof for_each === "string" && !for_each.includes("{%")
      ? [`${toJinjaExpression(for_each)} | length > 0`]
      : []),
  ]);
  const common = (cases[0] ?? []).filter((condition) => cases.every((one) => one.includes(condition)));
  const rest = cases.map((one) => one.filter((condition) => !common.includes(condition)));
  return rest.some((one) => one.length === 0)
    ? common
    : [...common, [...new Set(rest.map((one) => parenthesize(joinConditions(one))))].join(" or ")];
}

function idOf({ fields, from }: Resource, items: readonly ImportedRoleEntry[]): string {
  const name = fields.path ?? fields.name;
  if (name !== undefined && !containsJinja(name) && !/^(line|block)$/.test(String(fields.type)))
    return `${String(fields.type)}:${String(name)}`;
  if (fields.names !== undefined && fields.for_each === undefined)
    Object.assign(fields, { for_each: fields.names, names: undefined, name: "{{ item }}" });
  fields.id ??= availableName(slugify(from[0]?.task.name || (from[0]?.task.module ?? "")), (id) =>
    items.every((item) => item.fields?.id !== id),
  );
  return String(fields.id);
}

/** Gives commands explicit ids, because the default id is the start of the command's text and may not be unique. */
function nameCommands(items: readonly ImportedRoleEntry[]): void {
  const commands = resourcesIn(items).filter(({ fields }) => fields.type === "command" && fields.creates === undefined);
  for (const command of commands) idOf(command, items);
}
