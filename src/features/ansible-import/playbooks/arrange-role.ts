import type { TemplateValue } from "../../../templates/jinja/value.ts";
import type { SourcePlace, TranslationObstacle } from "./findings.ts";
import type { ImportedResourceFields } from "./modules/module.ts";
import { FILE_ATTRIBUTES, mergedAttributes } from "./modules/paths.ts";
import { DAEMON_RELOAD } from "./modules/system.ts";
import { unitCommand } from "./reactions.ts";
import { absorbedTasks, ownResources } from "./stacks/absorbed-resources.ts";
import { readsLoopItem } from "./task-scope.ts";
import type { TranslatedRole } from "./translate-role.ts";
import { addCaveat, FOR_OTHER_SYSTEMS, needsAttention, type TaskTranslation } from "./translate-step.ts";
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

export type RoleNoteWriter = (place: SourcePlace, note: TranslationObstacle) => void;

type Resource = ImportedRoleEntry & { fields: ImportedResourceFields };

/**
 * Turns translated tasks into an ordered list of resources: merges duplicates, connects handlers, and moves systemd
 * units after their triggers.
 */
export function arrangeRole(role: TranslatedRole, note: RoleNoteWriter): readonly ImportedRoleEntry[] {
  const items: ImportedRoleEntry[] = [];
  for (const translation of role.translations) {
    const triggers = resourcesIn(items).filter(({ from }) =>
      from.some((other) => translation.triggers?.includes(other)),
    );
    reviewTriggers(translation, triggers, items);

    if (translation.step.isForOtherSystems && needsAttention(translation)) omit(translation, FOR_OTHER_SYSTEMS);
    if ((translation.obstacle ?? translation.omission) !== null) {
      items.push({ from: [translation], fields: null });
      continue;
    }

    addResources(items, translation, triggers, role, note);
  }

  moveLateUnits(role, items);
  nameCommands(items);
  return items;
}

function addResources(
  items: ImportedRoleEntry[],
  translation: TaskTranslation,
  triggers: readonly Resource[],
  role: TranslatedRole,
  note: RoleNoteWriter,
): void {
  for (const fields of guardedResources(translation, role)) {
    if (fields.type === "compose")
      addStack(items, fields, triggers, [...absorbedTasks(translation, role.translations), translation]);
    else if (triggers.length === 0) add(items, fields, translation);
    else if (fields.type !== "systemd_unit") add(items, triggeredCommand(fields, triggers, items), translation);
    else if (role.commandRestarts.has(translation) || !addRestart(items, fields, triggers, translation, note))
      add(items, triggeredCommand(unitCommand(fields), triggers, items), translation);
  }
}

/** Returns a task's resources, switched off until the variables that they wait for are set. */
function guardedResources(translation: TaskTranslation, role: TranslatedRole): readonly ImportedResourceFields[] {
  const guards = [...translation.awaited.keys()].map((name) => `${name} is defined`);
  return ownResources(translation, role.translations).map((fields) => ({
    ...fields,
    when: [...new Set([...guards, ...ansibleList(fields.when)])],
  }));
}

function moveLateUnits(role: TranslatedRole, items: ImportedRoleEntry[]): void {
  for (const unit of resourcesIn(items).filter(({ from }) =>
    from.some((translation) => role.lateUnits.has(translation)),
  )) {
    if (isUsedLater(unit, items))
      for (const translation of unit.from)
        addCaveat(translation, {
          reason:
            "the unit now starts after the commands that follow it, because it reads files that are declared later",
          instead: "Move those files and the unit above the commands that need it.",
        });
    moveToEnd(unit, items);
  }
}

function omit(translation: TaskTranslation, omission: TranslationObstacle): void {
  Object.assign(translation, { omission, obstacle: null, resources: [], caveats: [], awaited: new Map() });
}

function reviewTriggers(
  translation: TaskTranslation,
  triggers: readonly Resource[],
  items: readonly ImportedRoleEntry[],
): void {
  if (triggers.length > 0) reportSharedTriggers(translation, triggers, items);
  else if (translation.triggers !== undefined) reportMissingTriggers(translation);
}

function reportMissingTriggers(translation: TaskTranslation): void {
  const { triggers = [], resources, obstacle } = translation;
  if (resources.length === 0 && obstacle === null) return;
  if (triggers.every(({ omission }) => omission !== null))
    omit(translation, triggers[0]?.omission ?? { reason: "no task can trigger it", instead: "" });
  else
    translation.obstacle ??= {
      reason: "no task that triggers it was translated",
      instead: "Add restarts, reloads or run_on when you write those.",
    };
}

/** Two tasks for one path or package become one resource, whose changes cannot be told apart. */
function reportSharedTriggers(
  reaction: TaskTranslation,
  triggers: readonly Resource[],
  items: readonly ImportedRoleEntry[],
): void {
  const isShared = (trigger: Resource): boolean =>
    resourcesIn(items).some(
      ({ fields, from }) =>
        from.some((translation) => !reaction.triggers?.includes(translation)) &&
        fields.type === trigger.fields.type &&
        fields.type !== "command" &&
        reaction.resources[0]?.type !== "compose" &&
        identity(fields) === identity(trigger.fields) &&
        (fields === trigger.fields || isSameJson({ ...fields, when: 0, id: 0 }, { ...trigger.fields, when: 0, id: 0 })),
    );
  if (triggers.some(isShared))
    addCaveat(reaction, {
      reason: "it also runs after changes by another task that has the same resource as its trigger",
      instead: "Check that this does no harm.",
    });
}

function moveToEnd(item: ImportedRoleEntry, items: ImportedRoleEntry[]): void {
  items.push(...items.splice(items.indexOf(item), 1));
}

/** Returns whether a command of the project follows a resource, and so may depend on it. */
function isUsedLater(resource: Resource, items: readonly ImportedRoleEntry[]): boolean {
  return resourcesIn(items.slice(items.indexOf(resource) + 1)).some(
    ({ fields, from }) =>
      fields.run !== DAEMON_RELOAD &&
      from.some(({ task }) => /^(command|shell|get_url)$|^(mysql|postgresql)_/.test(task.module)),
  );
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
    key === "groups" && fields.append === true && earlier[key] !== undefined;
  const key = identity(fields);
  const isPath = fields.path !== undefined;

  const earlier = resourcesIn(items).find(({ fields: other }) => {
    if (other.type !== fields.type || identity(other) !== key || (fields.run_on ?? fields.idempotent) !== undefined)
      return false;

    const isImplied =
      ansibleList(other.when).every((entry) => ansibleList(fields.when).includes(entry)) &&
      stated.every(([name, value]) => isSameJson(other[name], value)) &&
      (fields.preserve !== undefined || other.preserve === undefined);

    const agrees = stated.every(
      ([name, value]) =>
        isAdded(name, other) ||
        (isPath && /^(owner|group|mode|preserve)$/.test(name)) ||
        isSameJson(other[name] ?? value, value),
    );

    const isReplaced =
      (other.state === "absent") !== (fields.state === "absent") ||
      ((fields.content ?? fields.source) !== undefined && !isImplied) ||
      (other.create_only !== fields.create_only && fields.type === "file") ||
      other.recurse !== fields.recurse ||
      ([other, fields].some(({ preserve }) => typeof preserve === "string") && !isImplied);
    return !isReplaced && (isImplied || (agrees && isSameJson(ansibleList(other.when), ansibleList(fields.when))));
  });
  if (earlier === undefined) {
    items.push({ from: [translation], fields });
    return;
  }

  if (!earlier.from.includes(translation)) earlier.from.push(translation);
  const attributes = isPath ? mergedAttributes(earlier.fields, fields) : {};
  if (isPath) reportLostAttributes(earlier, attributes, translation, items);

  // The groups that a task appends complete an earlier list, which stays exact if it was.
  const append =
    earlier.fields.groups === undefined
      ? fields.append
      : fields.groups === undefined || fields.append
        ? earlier.fields.append
        : undefined;

  for (const [name, value] of stated)
    earlier.fields[name] = isAdded(name, earlier.fields) ? joined(earlier.fields[name] ?? [], value ?? []) : value;
  Object.assign(earlier.fields, attributes, { append });

  // The groups that an account joins may have been created since its first task.
  if (fields.type === "user" && (fields.groups ?? fields.group) !== undefined) {
    const groups = resourcesIn(items.slice(items.indexOf(earlier))).filter((item) => item.fields.type === "group");
    for (const group of groups) items.splice(items.indexOf(earlier), 0, ...items.splice(items.indexOf(group), 1));
  }
}

/** A merged resource has its final attributes from the start, so a command between its two tasks sees no others. */
function reportLostAttributes(
  earlier: Resource,
  attributes: ImportedResourceFields,
  later: TaskTranslation,
  items: readonly ImportedRoleEntry[],
): void {
  const isReplaced = (key: string): boolean =>
    Object.hasOwn(attributes, key) && !isSameJson(earlier.fields[key], attributes[key]);
  if (FILE_ATTRIBUTES.some(isReplaced) && isUsedLater(earlier, items))
    addCaveat(later, {
      reason: "this owner or mode now also holds for the commands between this task and an earlier one for its path",
      instead: "If a command needs the earlier one, let that command set it.",
    });
}

function joined(one: TemplateValue, other: TemplateValue): TemplateValue {
  return Array.isArray(one) && Array.isArray(other)
    ? [...new Set([...one, ...other])]
    : `{{ ${toJinjaExpression(one)} + ${toJinjaExpression(other)} }}`;
}

function triggeredCommand(
  fields: ImportedResourceFields,
  triggers: readonly Resource[],
  items: readonly ImportedRoleEntry[],
): ImportedResourceFields {
  const when = [...new Set([...anyDeclared(triggers), ...ansibleList(fields.when)])];
  return { ...fields, when, run_on: triggers.map((trigger) => idOf(trigger, items)) };
}

/**
 * Adds `restarts` or `reloads` to the triggers. A unit restarts at its own position, so it moves to the handler's.
 * Returns false, and changes nothing, if the unit cannot move there, or is declared stopped.
 */
function addRestart(
  items: ImportedRoleEntry[],
  fields: ImportedResourceFields,
  triggers: readonly Resource[],
  translation: TaskTranslation,
  note: RoleNoteWriter,
): boolean {
  const units = resourcesIn(items).filter(
    (resource) => resource.fields.type === fields.type && resource.fields.name === fields.name,
  );
  const isFixed = (unit: Resource): boolean =>
    triggers.includes(unit) || unit.fields.for_each !== undefined || isUsedLater(unit, items) || isTrigger(unit, items);
  if (units.some(isFixed)) return false;

  // Ansible's restart also starts a stopped unit, which `restarts` does not.
  if (units.some((unit) => unit.fields.state === "stopped")) return false;

  const own = ansibleList(fields.when).map(String);
  notifyService(fields.name ?? "", fields, triggers);
  for (const unit of units) moveToEnd(unit, items);

  const started = units.find((unit) => unit.fields.state !== undefined);
  if (started !== undefined) {
    started.from.push(translation);
    return true;
  }

  add(items, { ...fields, when: [...new Set([...anyDeclared(triggers), ...own])], state: "started" }, translation);
  note(translation.task, {
    reason: "the unit that this restarts is declared as started, so it is also started where nothing has changed",
    instead: "If it must stay stopped on some nodes, restart it with a command that has run_on.",
  });
  return true;
}

/** Adds a stack, or its restart if it has triggers. Its own files need none: they restart the services that read them. */
function addStack(
  items: ImportedRoleEntry[],
  fields: ImportedResourceFields,
  triggers: readonly Resource[],
  from: TaskTranslation[],
): void {
  if (triggers.length === 0) items.push({ from, fields });
  const others = triggers.filter(({ fields: one }) => one.type !== "compose" || one.name !== fields.name);
  notifyService(`compose:${String(fields.name)}`, fields, others);
}

function notifyService(
  name: TemplateValue,
  { state, when }: ImportedResourceFields,
  triggers: readonly Resource[],
): void {
  const own = ansibleList(when).map(String);
  const key = state === "restarted" ? "restarts" : "reloads";
  for (const { fields: trigger } of triggers) {
    const isCertain = own.every((condition) => ansibleList(trigger.when).includes(condition));
    const value = isCertain ? [name] : `{{ ${toJinjaExpression([name])} if ${joinConditions(own)} else [] }}`;
    trigger[key] = trigger[key] === undefined ? value : joined(trigger[key], value);
  }
}

/** Returns whether a later resource reacts to this one, and so has to stay below it. */
function isTrigger({ from }: Resource, items: readonly ImportedRoleEntry[]): boolean {
  return items.some((item) =>
    item.from.some(({ triggers }) => triggers?.some((translation) => from.includes(translation))),
  );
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

  const common = (cases[0] ?? []).filter((condition) => cases.every((branch) => branch.includes(condition)));
  const rest = cases.map((branch) => branch.filter((condition) => !common.includes(condition)));
  return rest.some((conditions) => conditions.length === 0)
    ? common
    : [...common, [...new Set(rest.map((conditions) => parenthesize(joinConditions(conditions))))].join(" or ")];
}

function idOf({ fields, from }: Resource, items: readonly ImportedRoleEntry[]): string {
  const name = fields.type === "compose" ? fields.name : (fields.path ?? fields.name);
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
