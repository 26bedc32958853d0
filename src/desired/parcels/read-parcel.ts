import type { Diagnostic } from "../../kit/diagnostic.ts";
import { formatCommand } from "../../model/next-step.ts";
import { readYaml, type YamlSource } from "../../model/yaml/read-yaml.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { needsMigration } from "../current-files.ts";
import { gitPlaceholderProblem } from "../git-pointer.ts";
import { parcelDirectory, registrationFile } from "../layout.ts";
import { fileDiagnostic, problemAt } from "../problem-at.ts";
import { type ValidationResult, validateAgainstSchema } from "../schema/check.ts";
import {
  type CommandKeys,
  commandSchema,
  groupSchema,
  PARCEL_KINDS,
  type ParcelKeys,
  patchSchema,
  registrationSchema,
  upgradeSchema,
} from "../schema/parcel.ts";
import { groupFromManifest, groupProblems } from "./group.ts";
import type { Parcel, PayloadFile, Registration } from "./parcel.ts";
import { upgradeFromManifest } from "./upgrade.ts";
import { upgradeProblems } from "./upgrade-rules.ts";

/** Reads and validates a parcel directory: its manifest, its payload and its registration. */
export function readParcel(source: YamlSource, id: string, files: DesiredFiles): ValidationResult<Parcel> {
  const manifest = readManifest(source);
  const registration = readRegistration(id, files);
  const diagnostics = [...manifest.diagnostics, ...registration.diagnostics];
  const content = files.read(source.file);
  if (manifest.value === null || content === undefined) return { value: null, diagnostics };

  const shipped = listParcelFiles(id, files, source);
  const directory = `${parcelDirectory(id)}${DIRECTORIES[manifest.value.kind]}`;
  diagnostics.push(...ownProblems(source, manifest.value, shipped), ...placeholderProblems(directory, shipped));
  if (registration.value !== null) diagnostics.push(...changedFiles(source, manifest.value, shipped));

  const read = { digest: content.sha256, files: shipped, registration: registration.value, refusal: null };
  const isEarlier = registration.value === null ? needsMigration(files) : registration.value.version === undefined;
  const renderRegistered =
    isEarlier && manifest.value.kind === "upgrade" ? files.converter?.renderRegistered : undefined;
  return { value: { ...parcelOf(manifest.value, read), ...(renderRegistered && { renderRegistered }) }, diagnostics };
}

/** Reports payload files that git stores as Git LFS or git-crypt placeholders. */
function placeholderProblems(directory: string, shipped: readonly PayloadFile[]): readonly Diagnostic[] {
  return shipped.flatMap(({ name, content }) => {
    const problem = gitPlaceholderProblem(`${directory}/${name}`, content);
    return problem === null ? [] : [fileDiagnostic(`${directory}/${name}`, problem)];
  });
}

function writtenKind({ value }: Pick<YamlSource, "value">): unknown {
  return typeof value === "object" && value !== null && "kind" in value ? value.kind : "command";
}

function readManifest(source: YamlSource): ValidationResult<ParcelKeys> {
  const { value } = source;
  const kind = writtenKind(source);
  if ("upgrade_id" in value) {
    const problem = {
      code: "unknown-key",
      message: "this upgrade manifest must be converted to a parcel",
      hint: `Move it out of parcels/, then run: ${formatCommand("parcel new", "--from", "FILE")}`,
    };
    return { value: null, diagnostics: [problemAt(source, ["upgrade_id"], "key", problem)] };
  }

  if (kind === "upgrade") return validateAgainstSchema(upgradeSchema, value, source);
  if (kind === "patch") return validateAgainstSchema(patchSchema, value, source);
  if (kind === "group") return validateAgainstSchema(groupSchema, value, source);
  if (kind === "command" || typeof kind !== "string") return validateAgainstSchema(commandSchema, value, source);

  const message = `there is no kind ${JSON.stringify(kind)} of parcel`;
  const hint = `Write ${PARCEL_KINDS.join(" or ")}.`;
  return { value: null, diagnostics: [problemAt(source, ["kind"], "value", { code: "unknown-kind", message, hint })] };
}

function ownProblems(source: YamlSource, keys: ParcelKeys, shipped: readonly PayloadFile[]): readonly Diagnostic[] {
  if (keys.kind === "upgrade") return upgradeProblems(source, keys, shipped);
  if (keys.kind === "group") return groupProblems(source, keys);
  return [...scheduleProblems(source, keys), ...rollbackProblems(source, keys)];
}

function scheduleProblems(source: YamlSource, { repeat, start }: RepeatableKeys): readonly Diagnostic[] {
  if (repeat === undefined || start !== "manual") return [];
  const problem = {
    code: "start-of-recurring",
    message: "a parcel with repeat never starts at its merge, so `start` has no meaning",
    hint: "Remove `start`. With `repeat: manual`, every round waits for `rollcall rollout start`.",
  };
  return [problemAt(source, ["start"], "key", problem)];
}

type RepeatableKeys = Extract<ParcelKeys, { kind: "command" | "patch" }>;

function rollbackProblems(source: YamlSource, keys: RepeatableKeys): readonly Diagnostic[] {
  if (keys.kind === "patch" || keys.rollback !== undefined) return [];
  const using = { on_failure: keys.on_failure === "rollback", backup: keys.backup.length > 0, confirm: keys.confirm };
  return Object.entries(using).flatMap(([key, isUsed]) =>
    isUsed ? [problemAt(source, [key], "value", withoutRollback(key))] : [],
  );
}

function withoutRollback(key: string) {
  return {
    code: "missing-rollback",
    message: `${key} is for a rollback, but the parcel has none`,
    hint: `Add \`rollback\` with the command to run, or remove \`${key}\`.`,
  };
}

type Read = Pick<Parcel, "digest" | "files" | "registration" | "refusal">;

function parcelOf(keys: ParcelKeys, read: Read): Parcel {
  const { id, start, after, supersedes } = keys;
  const shared = { id, start, after, supersedes, ...read };
  if (keys.kind === "upgrade") {
    return {
      ...shared,
      title: keys.title ?? `${keys.binary_name} ${keys.target_version}`,
      selectors: [`profile:${keys.profile}`],
      change: upgradeFromManifest(keys),
      risk: "risky",
      canary: null,
      concurrent: false,
      reboot: "never",
    };
  }

  if (keys.kind === "group") {
    return {
      ...shared,
      title:
        keys.title ??
        Object.entries(keys.desired_versions)
          .map((words) => words.join(" "))
          .join(", "),
      selectors: [],
      change: groupFromManifest(keys),
      risk: "risky",
      canary: null,
      concurrent: false,
      reboot: "never",
    };
  }

  const { title = "Package updates", targets, risk, reboot, waves } = keys;
  const change =
    keys.kind === "patch"
      ? {
          kind: keys.kind,
          updates: keys.updates,
          exclude: keys.exclude,
          onlyTested: keys.only_tested,
          restart: keys.restart,
          autoremove: keys.autoremove,
          timeoutMs: keys.timeout,
        }
      : stepsOf(keys);

  return {
    ...shared,
    title,
    selectors: targets,
    change,
    risk,
    reboot,
    canary: waves.canary ?? null,
    concurrent: waves.concurrent,
    ...(keys.repeat !== undefined && { repeat: keys.repeat }),
    ...(keys.window !== undefined && { window: keys.window }),
  };
}

function stepsOf({
  shell,
  apply,
  verify,
  backup,
  rollback,
  on_failure,
  run_as,
  confirm,
}: CommandKeys): Parcel["change"] {
  const steps = { kind: "command", shell, apply, verify, backup } as const;
  return { ...steps, rollback: rollback ?? null, onFailure: on_failure, runAs: run_as ?? null, confirm };
}

function readRegistration(id: string, files: DesiredFiles): ValidationResult<Registration> {
  const path = registrationFile(id);
  const content = files.read(path);
  if (content === undefined) return { value: null, diagnostics: [] };

  const { source, diagnostics } = readYaml(path, content);
  if (source === null) return { value: null, diagnostics };

  const checked = validateAgainstSchema(registrationSchema, source.value, source);
  // A registration that an edit is about to write comes after all others.
  const arrival = files.counters && (files.counters.arrivals.get(id) ?? files.counters.generation + 1);
  const value = checked.value === null || arrival === undefined ? checked.value : { ...checked.value, arrival };
  return { value, diagnostics: [...diagnostics, ...checked.diagnostics] };
}

/** The subdirectory that holds the files of each kind of parcel. */
const DIRECTORIES = {
  command: "payload",
  upgrade: "templates",
  group: "payload",
  patch: "payload",
} as const satisfies Record<ParcelKeys["kind"], string>;

/** Returns a parcel's payload or template files. The `kind` in `manifest` decides which directory is read. */
export function listParcelFiles(
  id: string,
  files: DesiredFiles,
  manifest: Pick<YamlSource, "value">,
): readonly PayloadFile[] {
  const directory = `${parcelDirectory(id)}${DIRECTORIES[writtenKind(manifest) === "upgrade" ? "upgrade" : "command"]}/`;
  return files.paths.flatMap((path) => {
    const content = path.startsWith(directory) ? files.read(path) : undefined;
    return content === undefined ? [] : [{ name: path.slice(directory.length), content }];
  });
}

/** Returns the git command that restores a parcel's directory from a commit and removes untracked files. */
export function restoreParcelCommand(id: string, commit: string): string {
  const directory = parcelDirectory(id);
  return `git restore --staged --worktree --source ${commit} -- ${directory} && git clean -fdq ${directory}`;
}

/** Reports payload files that were added, removed or changed since registration recorded their hashes. */
function changedFiles(
  source: YamlSource,
  { id, payload, kind }: ParcelKeys,
  shipped: readonly PayloadFile[],
): Diagnostic[] {
  const found = new Map(shipped.map(({ name, content }) => [name, `sha256:${content.sha256}`]));
  const names = new Set([...Object.keys(payload), ...found.keys()]);
  return [...names].sort().flatMap((name) => {
    const registered = payload[name];
    const now = found.get(name);
    if (registered === now) return [];
    const what = now === undefined ? "is missing" : registered === undefined ? "was added" : "was changed";
    const message = `${DIRECTORIES[kind]}/${name} ${what} since the parcel was registered`;
    // Restoring from the registration commit works whether or not the change has been committed.
    const registration = `$(git log -1 --format=%h -- ${registrationFile(id)})`;
    const hint = `Before the merge: ${formatCommand("parcel register", id)}; after it: ${restoreParcelCommand(id, registration)}`;
    return [problemAt(source, ["payload"], "key", { code: "payload-changed", message, hint })];
  });
}
