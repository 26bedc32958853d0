import { readDraft } from "../../../desired/draft.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { AMBIGUOUS_VALUE } from "../../../desired/expansion/ambiguous-values.ts";
import { roleFilesDirectory, roleManifestPath } from "../../../desired/layout.ts";
import { validateDraft } from "../../../desired/load-desired.ts";
import { BASE_ROLE } from "../../../desired/roles/roles-of.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { arrangeRole, type ImportedRoleEntry } from "./arrange-role.ts";
import type { ImportNote } from "./findings.ts";
import { preserveScalarTypes, renderImportedRole } from "./manifest-text.ts";
import type { AnsibleProject } from "./project.ts";
import { shippedFilesOf } from "./stacks/absorbed-resources.ts";
import type { TranslatedRole } from "./translate-role.ts";
import type { TaskTranslation } from "./translate-step.ts";

/**
 * Placeholder facts for validating imported roles, since a role with missing facts would be skipped. They are never
 * written.
 */
const SAMPLE_FACTS = {
  os_family: "debian",
  distribution: "debian",
  release: "12",
  codename: "bookworm",
  architecture: "x86_64",
  hostname: "sample",
  fqdn: "sample.example.org",
  ipv4: "192.0.2.1",
  ipv6: "2001:db8::1",
  cpus: 2,
  memory_mb: 4096,
};

interface WrittenRole {
  readonly role: TranslatedRole;
  readonly items: readonly ImportedRoleEntry[];
  readonly writes: readonly FileWrite[];
  readonly notes: readonly ImportNote[];
}

const validated = new WeakMap<TranslatedRole, WrittenRole>();

/**
 * Writes the roles, validates the repository, and comments out each task that causes an error, until none is left. This
 * saves the importer from duplicating the validation rules. A role that an earlier call has validated is not written
 * again unless it changes.
 */
export function validatedRoles(
  project: AnsibleProject,
  files: DesiredFiles,
  roles: readonly TranslatedRole[],
  requires: ReadonlyMap<string, readonly string[]>,
): readonly FileWrite[] {
  const write = (role: TranslatedRole): WrittenRole => writeRole(project, role, requires.get(role.name) ?? []);
  const written = new Map(roles.map((role) => [role.name, validated.get(role) ?? write(role)]));
  let current = overlayWrites(
    files,
    [...written.values()].flatMap(({ writes }) => writes),
  );

  let unchecked: ReadonlySet<TranslatedRole> = new Set(roles.filter((role) => !validated.has(role)));
  for (const facts of [SAMPLE_FACTS, {}]) {
    for (;;) {
      const draft = readDraft(current);
      const nodes = draft.nodes.map((node) => ({
        ...node,
        value: { ...node.value, facts: { ...facts, ...node.value.facts } },
      }));

      // A role without nodes cannot be affected by another, so it is checked again only after a change.
      const relevant = new Set([
        BASE_ROLE,
        ...nodes.flatMap(({ value }) => value.roles),
        ...[...unchecked].map(({ name }) => name),
      ]);

      const errors = validateDraft({
        ...draft,
        nodes,
        roles: draft.roles.filter(({ stem }) => relevant.has(stem)),
      }).diagnostics.filter(
        ({ severity, code }) => severity === "error" || code === AMBIGUOUS_VALUE || code === "compose-unsupported",
      );

      // A role with an error declares nothing, so errors about references to its systemd units are handled last.
      const changed =
        repair(
          errors.filter(({ code }) => code !== "unknown-resource"),
          written,
        ) ?? repair(errors, written);
      unchecked = changed ?? new Set();
      if (changed === null) break;

      const rewritten = [...changed].map(write);
      for (const role of rewritten) written.set(role.role.name, role);
      current = overlayWrites(
        current,
        rewritten.flatMap(({ writes }) => writes),
      );
    }
  }

  for (const role of written.values()) validated.set(role.role, role);
  for (const note of [...written.values()].flatMap(({ notes }) => notes)) project.note(note, note);
  return [...written.values()].flatMap(({ writes }) => writes);
}

function writeRole(project: AnsibleProject, role: TranslatedRole, requires: readonly string[]): WrittenRole {
  const notes: ImportNote[] = [];
  const items = arrangeRole(role, ({ file, line }, note) => notes.push({ file, line, ...note }));

  const variables = [...role.variables].flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  const keys = {
    role: role.name,
    version: 1,
    description: `Imported from ${role.origin}.`,
    mode: "observe",
    requires: requires.length === 0 ? undefined : requires,
    vars: variables.length === 0 ? undefined : preserveScalarTypes(Object.fromEntries(variables)),
  };

  const shipped = [...shippedFilesOf(role.translations)].map(([name, content]) => ({
    path: roleFilesDirectory(role.name) + name,
    text: "text" in content ? content.text : project.source.read(content.path),
  }));

  return {
    role,
    items,
    notes,
    writes: [{ path: roleManifestPath(role.name), text: renderImportedRole(keys, items) }, ...shipped],
  };
}

/** Comments out or moves the tasks that cause the errors. Returns the changed roles, or null if nothing changed. */
function repair(
  errors: readonly Diagnostic[],
  written: ReadonlyMap<string, WrittenRole>,
): ReadonlySet<TranslatedRole> | null {
  const changed = new Set<TranslatedRole>();
  const moved = new Set<TaskTranslation>();
  for (const error of errors) {
    const owner = /^host-roles\/([^/]+?)(\.yaml$|\/)/.exec(error.file)?.[1];
    const suspects = [...written.values()].filter(({ role }) => owner === undefined || role.name === owner);
    for (const [role, translation] of suspects.flatMap((role) =>
      causesOf(error, role).map((cause) => [role.role, cause] as const),
    )) {
      if (translation.obstacle !== null || moved.has(translation)) continue;
      changed.add(role);
      if (adjust(role, translation, error)) moved.add(translation);
      else translation.obstacle = { reason: `the result is not valid: ${error.message}`, instead: error.hint };
    }
  }
  return changed.size === 0 ? null : changed;
}

/** Tries a form of the task that may avoid the error. Returns false if there is none left. */
function adjust(role: TranslatedRole, translation: TaskTranslation, error: Diagnostic): boolean {
  const { triggers, resources, reads, awaited } = translation;
  const words: readonly string[] = error.code === "undefined-variable" ? (error.message.match(/^\w+/) ?? []) : [];
  const [name] = words.filter(
    (word) => reads.has(word) && role.variables.get(word) === undefined && !awaited.has(word),
  );
  if (name !== undefined) {
    awaited.set(name, { reason: error.message, instead: "Set it here, or for the nodes or groups that lack it." });
    return true;
  }

  const isRestart = triggers !== undefined && resources.some(({ type }) => type === "systemd_unit");
  const tried = isRestart ? role.commandRestarts : error.code === "trigger-after-unit" ? role.lateUnits : null;
  if (tried === null || tried.has(translation)) return false;

  tried.add(translation);
  return true;
}

function causesOf({ key, file }: Diagnostic, { role, items }: WrittenRole): readonly TaskTranslation[] {
  const stack = items.find(
    ({ fields }) =>
      fields?.type === "compose" && file.startsWith(`${roleFilesDirectory(role.name)}${String(fields.source)}/`),
  );
  if (stack !== undefined) return stack.from.slice(-1);

  const [section, name = "", field = ""] = key.split(".");
  if (section === "vars") return role.translations.filter(({ reads }) => reads.has(name));

  const from = section === "resources" ? (items.filter(({ fields }) => fields !== null)[Number(name)]?.from ?? []) : [];
  if (!/^(restarts|reloads)$/.test(field)) return from.slice(-1);
  return role.translations.filter(({ triggers }) => triggers?.some((trigger) => from.includes(trigger)));
}
