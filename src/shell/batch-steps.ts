import { baseName, directoryOf } from "../kit/paths.ts";
import type { NodeOperation, Step } from "../model/node/node-operation.ts";
import { BATCH_FUNCTIONS } from "./functions/batch.ts";
import { attributesNotCopied, FILE_FUNCTIONS } from "./functions/files.ts";
import { renderFileContentFunctions, renderMakeDirectory, renderWriteFile } from "./functions/write-file.ts";
import { operationLibrary } from "./library.ts";
import { formatPendingRestart, pendingFile } from "./pending-record.ts";
import { quote } from "./text.ts";

type Placed = Extract<NodeOperation, { do: "write-file" | "make-directory" | "note-pending" }>;
/** The most steps in a batch, because all their names must fit into one program's arguments. */
const MAX_STEPS = 200;

type Directory = Extract<NodeOperation, { do: "make-directory" }>;

/**
 * Renders a run's steps in order, batching adjacent steps where possible. `single` renders one step alone, which is
 * also the fallback for a failed batch. Progress is reported once per `every` steps. `listStaging` lists the staging
 * directories of all batches in advance, so that they need no flush of their own. `after` renders what follows a step or a batch.
 */
export function renderSteps(
  steps: readonly Step[],
  every: number,
  single: (index: number) => string,
  after: (steps: readonly Step[]) => string,
): { readonly functions: string; readonly listStaging: string; readonly calls: string } {
  const functions: string[] = [];
  const listings: string[] = [];
  const calls = inBatches(steps).map(({ kind, indexes }) => {
    const singles = indexes.map(single).join("\n");
    const following = after(indexes.flatMap((index) => steps[index] ?? []));
    if (kind === null || indexes.length === 1) return singles + following;

    const name = `rc_batch_${indexes[0]}`;
    const operations = indexes.flatMap((index) => steps[index]?.operations ?? []);
    if (kind === "placed") {
      const placed = operations as readonly Placed[];
      listings.push(`${name}_staging=''; ${renderListStaging(placed)} && ${name}_staging=$rc_new`);
      functions.push(`${name}() {\nrc_new=$${name}_staging && [ -n "$rc_new" ] &&\n${renderBatch(placed)}\n}`);
    } else functions.push(`${name}() {\n${onUnits(operations)}\n}`);
    return `rc_together ${every} ${name} ${indexes.join(" ")} || {\n${singles}\nrc_again=''\n}${following}`;
  });

  return {
    functions: [...(functions.length === 0 ? [] : [BATCH_FUNCTIONS]), ...functions].join("\n"),
    listStaging: listings.join("\n"),
    calls: calls.join("\n"),
  };
}

/** The kinds of step that can be batched: placing files, enabling services and restarting services. */
type Kind = "placed" | "enabled" | "restarted";

interface Batch {
  /** The kind of batch, or null for a step that runs alone. */
  readonly kind: Kind | null;
  readonly indexes: number[];
  /** The paths that the batch writes, and their ancestor directories. */
  readonly taken: Set<string>;
}

/** Groups adjacent steps of the same kind into batches. */
function inBatches(steps: readonly Step[]): readonly Batch[] {
  const shared = steps.flatMap(({ operations }) => operations.filter(isShared));
  const batches: Batch[] = [];
  for (const [index, step] of steps.entries()) {
    const kind = kindOf(step, shared);
    const paths = step.operations.flatMap((operation) => ("path" in operation ? operation.path : []));
    const last = batches.at(-1);
    const joins =
      last !== undefined &&
      kind !== null &&
      kind === last.kind &&
      last.indexes.length < MAX_STEPS &&
      !paths.some((path) => last.taken.has(path));

    const batch = joins ? last : { kind, indexes: [], taken: new Set<string>() };
    if (!joins) batches.push(batch);
    batch.indexes.push(index);
    for (const path of paths) for (const name of [path, ...directoriesAbove(path)]) batch.taken.add(name);
  }
  return batches;
}

function kindOf({ operations, independent }: Step, shared: readonly Directory[]): Kind | null {
  if (operations.length === 0) return null;
  if (operations.every((operation) => isPlaced(operation, shared))) return "placed";
  if (independent !== true) return null;

  const isAllOf = (...verbs: readonly NodeOperation["do"][]) =>
    operations.every(
      (operation) =>
        (verbs.includes(operation.do) &&
          "unit" in operation &&
          operation.unit.user === null &&
          !("reenable" in operation)) ||
        (operation.do === "reload-daemon" && operation.user === null),
    );
  if (isAllOf("enable-unit")) return "enabled";
  return isAllOf("enable-unit", "start-unit", "restart-unit", "clear-pending") ? "restarted" : null;
}

/**
 * Renders a batch of systemd operations with one call per command. If it fails, the fallback only starts each unit, so
 * units that already restarted are left alone.
 */
function onUnits(operations: readonly NodeOperation[]): string {
  const on = (...verbs: readonly NodeOperation["do"][]) =>
    operations.flatMap((operation) => (verbs.includes(operation.do) && "unit" in operation ? operation.unit : []));
  const names = (...verbs: readonly NodeOperation["do"][]) => on(...verbs).map(({ name }) => quote(name));
  const enabled = names("enable-unit");
  const started = names("start-unit");
  const restarted = names("restart-unit");
  const woken = [...started, ...restarted];

  // `systemctl enable` reloads the manager itself.
  const isStale = enabled.length === 0 && operations.some((operation) => operation.do === "reload-daemon");
  const records = on("clear-pending").map((unit) => `"$rc_state"/${quote(pendingFile(unit))}`);
  return [
    "rc_my_manager ''",
    ...(isStale ? ["rc_my_systemctl daemon-reload"] : []),
    ...call("rc_my_systemctl enable --", enabled),
    ...(isStale || enabled.length > 0 ? [] : call("rc_my_load_changes", woken)),
    ...(woken.length === 0 ? [] : [`{ ${call("rc_my_ask reset-failed --", woken)} >/dev/null 2>&1 || :; }`]),
    ...(woken.length === 0 ? [] : ["rc_again=start"]),
    ...call("rc_my_systemctl start --", started),
    ...call("rc_my_systemctl restart --", restarted),
    "rc_again=''",
    ...call("rm -f --", records),
  ].join(" &&\n");
}

/**
 * Returns one shell command that writes files and directories outside a run. `portable` is the fallback for nodes
 * without GNU tools.
 */
export function placeFiles(
  operations: readonly (Directory | Extract<NodeOperation, { do: "write-file" }>)[],
  portable: string,
): string {
  const singles = operations.map((operation) =>
    operation.do === "write-file" ? renderWriteFile(operation) : renderMakeDirectory(operation),
  );
  const batch = operations.every((operation) => isPlaced(operation, []))
    ? `${renderListStaging(operations)} && sync "$rc_state/staged" &&\n${renderBatch(operations)}`
    : "false";

  return `(
${operationLibrary(1)}
${FILE_FUNCTIONS}
${BATCH_FUNCTIONS}
${renderFileContentFunctions(operations).join("\n")}
if [ -n "$rc_portable" ]; then
${portable}
exit
fi
rc_batch() {
${batch}
}
rc_disks='' rc_known_disks='' rc_folders='' rc_code='' rc_detail=''
[ -d "$rc_state" ] || mkdir -p -m 700 -- "$rc_state"
rc_batch || {
umask 022
${singles.join(" &&\n")}
}
) >/dev/null 2>&1`;
}

/**
 * Renders a batch of file operations: everything is written to private directories, flushed once and then renamed.
 * Pending restarts are put in place before the files that cause them.
 */
function renderBatch(operations: readonly Placed[]): string {
  const directories = operations.filter((operation) => operation.do === "make-directory");
  const files = operations
    .filter((operation) => operation.do === "write-file")
    .map((file) => ({ ...file, ...placeOf(file.path) }));
  const above = new Set(
    operations.flatMap((operation) => ("path" in operation ? directoriesAbove(operation.path) : [])),
  );

  const records = recordsOf(operations);
  const into = stagingParentsOf(operations);
  const owned = [...directories.map((directory) => ({ ...directory, staged: quote(directory.path) })), ...files];
  return [
    "rc_fresh=''",
    // If an earlier step has created a create-only file, the batch fails and the steps run one by one.
    ...files.flatMap(({ path, onlyNew }) => (onlyNew === true ? `[ ! -e ${path} ] && [ ! -L ${path} ]` : [])),
    ...call(
      "rc_all_free",
      files.map(({ path }) => path),
    ),
    ...call(
      "rc_all_folders",
      directories.map(({ path }) => path),
    ),
    `rc_all_alone "$rc_state" ${[...above].join(" ")}`,
    "umask 077",
    ...call("rc_all_made", [...(records.length === 0 ? [] : [RECORDS]), ...directories.map(({ path }) => path)]),
    ...call("rc_all_staged", into),
    ...records.map(({ line, staged }) => `printf '%s\\n' ${quote(line)} >${staged}`),
    ...grouped(
      files.map(({ directory, path, keepsAcl }) => ({
        directory,
        staged: path,
        but: quote(attributesNotCopied(keepsAcl)),
      })),
      ({ directory, but }) => `rc_all_kept ${but} ${directory}`,
    ),
    ...files.map(({ content, staged }) => `rc_text_${content.sha256} >${staged}`),
    ...call(
      "rc_all_same",
      files.flatMap(({ content, staged }) => [content.sha256, staged]),
    ),
    ...grouped(owned, ({ owner, group }) => `chown -- ${quote(`${owner}:${group}`)}`),
    ...grouped(owned, ({ mode }) => `chmod -- 0${mode}`),
    `rc_flush_batch ${[...records, ...files].map(({ staged }) => staged).join(" ")}`,
    ...grouped(records, moveInto),
    ...(records.length === 0 ? [] : ["rc_flush_pending"]),
    ...grouped(files, moveInto),
    "rc_label $rc_fresh",
    ...call(
      "rmdir --",
      into.map((directory) => `${directory}/"$rc_new"`),
    ),
  ].join(" &&\n");
}

function renderListStaging(operations: readonly Placed[]): string {
  return ["rc_list_staging", ...stagingParentsOf(operations)].join(" ");
}

/** Returns the directories in which a batch creates a staging directory, as shell words. */
function stagingParentsOf(operations: readonly Placed[]): string[] {
  const files = operations.filter((operation) => operation.do === "write-file").map(({ path }) => placeOf(path));
  return [...new Set([...recordsOf(operations), ...files].map(({ directory }) => directory))];
}

function moveInto({ directory }: { readonly directory: string }): string {
  return `mv -f -t ${directory} --`;
}

const RECORDS = '"$rc_state"/pending';

/** Returns the pending restart records to write. The last record for each unit wins. */
function recordsOf(operations: readonly Placed[]) {
  const notes = operations.filter((operation) => operation.do === "note-pending");
  const lines = new Map(
    notes.map(({ unit, how, because }) => [pendingFile(unit), formatPendingRestart(unit, { how, because })]),
  );
  return [...lines].map(([file, line]) => ({ line, ...placeOf(file, RECORDS) }));
}

/** Returns a file's directory and its staging path, as shell words. */
function placeOf(path: string, directory = quote(directoryOf(path))) {
  return { directory, staged: `${directory}/"$rc_new"/${quote(baseName(path))}` };
}

/** Groups items by the command that `begin` returns, and renders one call for each group. */
function grouped<Item extends { readonly staged: string }>(
  items: readonly Item[],
  begin: (item: Item) => string,
): string[] {
  const groups = new Map<string, string[]>();
  for (const item of items) {
    const words = groups.get(begin(item));
    if (words === undefined) groups.set(begin(item), [item.staged]);
    else words.push(item.staged);
  }
  return [...groups].map(([command, words]) => `${command} ${words.join(" ")}`);
}

function call(command: string, words: readonly string[]): string[] {
  return words.length === 0 ? [] : [`${command} ${words.join(" ")}`];
}

/**
 * Returns whether an operation can be batched: its path must need no quoting, and must not be in a directory that this
 * run opens to other users.
 */
function isPlaced(operation: NodeOperation, shared: readonly Directory[]): boolean {
  if (operation.do === "note-pending") return true;
  if (operation.do !== "write-file" && operation.do !== "make-directory") return false;
  if ("dropsAcl" in operation || "validate" in operation || "inPlace" in operation) return false;
  return quote(operation.path) === operation.path && !shared.some(({ path }) => operation.path.startsWith(`${path}/`));
}

/** Returns whether an operation creates a directory in which users other than root can rename entries. */
function isShared(operation: NodeOperation): operation is Directory {
  if (operation.do !== "make-directory") return false;
  const [group = 0, others = 0] = operation.mode.slice(-2).split("").map(Number);
  return operation.owner !== "root" || ((group | others) & 2) !== 0;
}

function directoriesAbove(path: string): readonly string[] {
  const directory = directoryOf(path);
  return directory === "/" ? ["/"] : [...directoriesAbove(directory), directory];
}
