import { readDraft } from "../../../desired/draft.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { roleManifestPath } from "../../../desired/layout.ts";
import { validateDraft } from "../../../desired/load-desired.ts";
import { cached } from "../../../kit/cached.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { tryTranslate, Untranslatable } from "../playbooks/findings.ts";
import { redactSecretLines } from "../playbooks/manifest-text.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import type { TranslatedRole } from "../playbooks/translate-role.ts";
import { validatedRoles } from "../playbooks/validated-roles.ts";
import { type BridgeContext, type BridgedManifest, bridgedManifest } from "./bridged-manifest.ts";

/** How a whole role moves. Without `--bridge`, the two `bridged` statuses say what the flag would give. */
export interface RoleOutcome {
  readonly role: string;
  readonly status: "translated" | "bridged-verified" | "bridged-claimed" | "left-over";
  /** The number of TODOs in its translation. */
  readonly todos: number;
  /** Why it is left over or will probably be claimed, and what helps. */
  readonly reason: string;
  readonly instead: string;
  readonly consents: readonly string[];
  /** The places of its tasks and handlers, as `FILE:LINE`. */
  readonly tasks: readonly string[];
}

export interface BridgeInput extends BridgeContext {
  readonly isWanted: boolean;
  readonly files: DesiredFiles;
  readonly roles: readonly TranslatedRole[];
  /** The roster's files, which depend on the variables that roles use. */
  readonly roster: () => readonly FileWrite[];
}

/** Writes the roster and the roles. If the bridge is wanted, it replaces each translation that has a TODO. */
export function writeRoles(input: BridgeInput): {
  readonly writes: readonly FileWrite[];
  readonly outcomes: readonly RoleOutcome[];
} {
  const { project, roles, requires, files, isWanted } = input;
  const manifests = new Map<string, BridgedManifest | Untranslatable>();
  const todos = new Map<string, number>();
  const bridged = (): readonly BridgedManifest[] => (isWanted ? [...manifests.values()].filter(isManifest) : []);

  // Parsed files are cached by their write, so an unchanged file keeps its write from round to round.
  const rosterWrites = new Map<string, FileWrite>();
  let writes: readonly FileWrite[] = [];
  // A translation can depend on a role that is now bridged, and then gets a TODO of its own.
  for (let known = -1; known !== bridged().length; ) {
    known = bridged().length;
    for (const name of bridged().flatMap(({ inherited }) => inherited)) input.fleet.used.add(name);

    const roster = input
      .roster()
      .map((write) => cached(rosterWrites, `${write.path} ${String(write.text)}`, () => write));
    const given = [...roster, ...bridged().flatMap((manifest) => manifest.writes)];
    const rest = roles.filter(({ name }) => !(isWanted && isManifest(manifests.get(name))));
    writes = [...given, ...validatedRoles(project, overlayWrites(files, given), rest, requires)];

    const invalid =
      known === 0 ? [] : invalidRoles(overlayWrites(files, writes)).filter(([name]) => isManifest(manifests.get(name)));
    for (const [name, problem] of invalid) manifests.set(name, problem);
    if (invalid.length > 0) known = -1;

    for (const { name, origin } of rest) {
      todos.set(name, countTodos(writes, name));
      if (todos.get(name) !== 0)
        cached(manifests, name, () => tryTranslate(() => bridgedManifest(name, origin, input)));
    }
  }

  for (const note of bridged().flatMap(({ differences }) => differences)) project.note(note, note);
  if (isWanted) {
    noteReboots(project, manifests);
    noteMissingVariables(project, manifests, overlayWrites(files, writes));
  }

  return {
    writes,
    outcomes: roles.map((role) => outcomeOf(role, todos.get(role.name) ?? 0, manifests.get(role.name))),
  };
}

function isManifest(result: BridgedManifest | Untranslatable | undefined): result is BridgedManifest {
  return result !== undefined && !(result instanceof Untranslatable);
}

function countTodos(writes: readonly FileWrite[], role: string): number {
  const text = writes.find(({ path }) => path === roleManifestPath(role))?.text;
  return String(text).match(/^\s*# TODO\b/gm)?.length ?? 0;
}

function invalidRoles(files: DesiredFiles): readonly (readonly [string, Untranslatable])[] {
  return validateDraft(readDraft(files)).diagnostics.flatMap(({ severity, file, message, hint }) => {
    const role = /^host-roles\/([^/]+?)(\.yaml$|\/)/.exec(file)?.[1];
    return severity === "error" && role !== undefined
      ? [[role, new Untranslatable(`the result is not valid: ${message}`, hint)] as const]
      : [];
  });
}

function outcomeOf(
  { name, translations }: TranslatedRole,
  todos: number,
  result: BridgedManifest | Untranslatable | undefined,
): RoleOutcome {
  const tasks = [...new Set(translations.map(({ task }) => `${task.file}:${task.line}`))];
  const common = { role: name, todos, reason: "", instead: "", consents: [], tasks };
  if (result === undefined) return { ...common, status: "translated" };
  if (!isManifest(result))
    return { ...common, status: "left-over", reason: redactSecretLines(result.reason), instead: result.instead };

  const { doubt, consents } = result;
  return {
    ...common,
    consents,
    status: doubt === null ? "bridged-verified" : "bridged-claimed",
    reason: redactSecretLines(doubt ?? ""),
  };
}

/** A roster from an earlier import is left as it is, and may lack what a role now inherits. */
function noteMissingVariables(
  project: AnsibleProject,
  manifests: ReadonlyMap<string, BridgedManifest | Untranslatable>,
  files: DesiredFiles,
): void {
  const texts = files.paths
    .filter((path) => /^roster\/(groups|nodes)\//.test(path))
    .map((path) => new TextDecoder().decode(files.read(path)?.bytes() ?? new Uint8Array()));
  const keys = new Set(texts.flatMap((text) => text.match(/\w+(?=["']?:)/g) ?? []));
  for (const [role, manifest] of manifests) {
    const missing = isManifest(manifest) ? [...new Set(manifest.inherited)].filter((name) => !keys.has(name)) : [];
    if (missing.length > 0)
      project.note(
        { file: roleManifestPath(role), line: 1 },
        {
          reason: `the bridged role inherits ${missing.join(", ")}, which the roster lacks`,
          instead:
            "Add these variables, or delete the imported files of roster/groups/ and roster/nodes/ and import again.",
        },
      );
  }
}

function noteReboots(project: AnsibleProject, manifests: ReadonlyMap<string, BridgedManifest | Untranslatable>): void {
  for (const [name, manifest] of manifests)
    if (isManifest(manifest) && manifest.reboots)
      project.note(
        { file: roleManifestPath(name), line: 1 },
        {
          reason: "the handler that rebooted now requests a reboot, which follows the role and its other handlers",
          instead: "With reboot: if-needed, any change of this role also reboots a node whose system asks for it.",
        },
      );
}
