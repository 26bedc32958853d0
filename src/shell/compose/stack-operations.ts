import { groupBy } from "../../kit/group-by.ts";
import type {
  ImagePull,
  ServiceBefore,
  ServiceChange,
  ServiceGrants,
  StackChange,
  StackFileList,
  StackHashes,
  StackPlace,
  StackRestart,
  StackRollback,
  StackValidation,
} from "../../model/node/stack-change.ts";
import {
  encodeTarget,
  START_GRACE_SECONDS,
  shippedListPath,
  stackRecordHeader,
  stackRecordPath,
} from "../../model/node/stack-facts.ts";
import * as simulated from "../../simulation/stacks/stack-operations.ts";
import { defineOperation, type OperationRollback, restoreFile } from "../operations/contract.ts";
import { quote, quoteWords } from "../text.ts";
import changeStackScript from "./change-stack.sh";
import checkGrantsScript from "./check-grants.sh";
import keepStorageScript from "./keep-storage.sh";
import listFilesScript from "./list-files.sh";
import noteHashesScript from "./note-hashes.sh";
import prepareStackScript from "./prepare-stack.sh";
import readStorageScript from "./read-storage.sh";
import removeStackScript from "./remove-stack.sh";
import restoreStackScript from "./restore-stack.sh";
import runComposeScript from "./run-compose.sh";
import stackImagesScript from "./stack-images.sh";
import { STACK_INSPECTION } from "./stack-query.ts";

const COMPOSE = [STACK_INSPECTION, runComposeScript];
const STORAGE = [readStorageScript, keepStorageScript];

function inTurn(commands: readonly string[]): string {
  return commands.join(" &&\n");
}

function open({ name, directory, files }: StackPlace): string {
  return `rc_st_open ${quoteWords(name, directory, ...files)}`;
}

function yesOrNo(value: boolean): string {
  return value ? "yes" : "no";
}

/** Renders the argument of `rc_st_check_grants`. Values are escaped as in JSON, so that each is one line. */
export function grantLines(services: readonly ServiceGrants[]): string {
  return services
    .flatMap(({ name, grants }) => grants.map((one) => `${name} ${JSON.stringify(one).slice(1, -1)}`))
    .join("\n");
}

/** It never fails, because the files on the node may be broken, and the change may be what repairs them. */
export const noteHashes = defineOperation<StackHashes>("note-stack-hashes", {
  shell: ({ stack, sources }) =>
    `rc_st_select ${quote(stack)} && rc_st_find_compose && rc_st_note_hashes '' ${quoteWords(...sources)} || rc_code='' rc_detail=''`,
  functions: [...COMPOSE, noteHashesScript],
  simulate: () => null,
  inverse: () => [],
  flush: "itself",
  runsProgram: true,
});

export const validateStack = defineOperation<StackValidation>("validate-stack", {
  shell: ({ stack, texts, objects, services }) =>
    inTurn([
      open(stack),
      'rc_st_directory=$rc_st_record.staged && rm -rf -- "$rc_st_directory" && mkdir -- "$rc_st_directory"',
      ...texts.map(({ name, text }) => `rc_st_stage ${quoteWords(name, text)}`),
      `rc_st_validate ${quote(grantLines(services))}`,
      ...objects.map(({ kind, name, digest }) => `rc_st_keep_settings ${quoteWords(kind, name, digest)}`),
    ]),
  functions: [...COMPOSE, checkGrantsScript, prepareStackScript],
  simulate: simulated.simulateStackValidation,
  inverse: () => [],
  runsProgram: true,
});

/** Unused images are removed first, which makes room for the new ones. */
export const pullImages = defineOperation<ImagePull>("pull-images", {
  shell: ({ stack, images }) =>
    inTurn([
      `rc_st_record=$rc_state/stack-${quote(stack)}`,
      '{ grep -qs "^$rc_run " "$rc_st_record.fresh" || rm -f -- "$rc_st_record.fresh"; }',
      `rc_st_prune ${quoteWords(...images.map(({ image }) => image))}`,
      ...images.map((one) => `rc_st_pull ${quoteWords(one.image, one.policy, one.platform ?? "", one.login ?? "")}`),
    ]),
  functions: [...COMPOSE, stackImagesScript],
  simulate: simulated.simulateImagePull,
  inverse: () => [],
  runsProgram: true,
});

/** Removed containers stop first, because a new one may need their port, and go last, when nothing has failed. */
export const changeStack = defineOperation<StackChange>("change-stack", {
  shell: ({ stack, sources, role, adopts, groups, removals }) => {
    const leaving = quoteWords(...removals.flatMap(({ containers }) => containers));
    const changed = new Set(groups.flat().map(({ name }) => name));
    const created = groups.flat().filter(({ action }) => action === "create" || action === "adopt");
    return inTurn([
      open(stack),
      ...(created.length === 0 ? [] : [`rc_st_check_grants real ${quote(grantLines(created))}`]),
      ...groups
        .flat()
        .flatMap(({ name, neededFiles }) => neededFiles.map((path) => `rc_st_need ${quoteWords(name, path)}`)),
      ...groups.flat().flatMap(needStorage),
      ...created.flatMap(({ name, firstDigest, releaseDigest, image, isReturning, keepsImage }) =>
        isReturning && !keepsImage ? `rc_st_return_image ${quoteWords(name, firstDigest, releaseDigest, image)}` : [],
      ),
      `rc_st_begin ${quote(stackRecordHeader({ ...stack, role }))} ${yesOrNo(adopts)}`,
      ...(leaving === "" ? [] : [`rc_timed docker stop ${leaving} >/dev/null`]),
      ...groups.map((group) => sparing(groups.flat(), inTurn(changeGroup(group, sources)))),
      ...(leaving === "" ? [] : [`rc_st_remove_containers ${leaving}`]),
      ...removals.flatMap(({ service }) => (changed.has(service) ? [] : `rc_st_set_line ${quote(service)}`)),
      "rc_st_commit",
    ]);
  },
  functions: [...COMPOSE, ...STORAGE, checkGrantsScript, noteHashesScript, changeStackScript],
  simulate: simulated.simulateStackChange,
  inverse: rollbackOfChange,
  runsProgram: true,
  mayStartServices: true,
});

function needStorage({ name, neededStorage }: ServiceChange): readonly string[] {
  return neededStorage.map(
    ({ source, identity, override }) => `rc_st_need_storage ${quoteWords(name, source, identity, override)}`,
  );
}

function noteStorage({ name, storage }: ServiceChange): readonly string[] {
  const words = storage?.flatMap(({ source, target }) => [encodeTarget(target), source]);
  return words === undefined ? [] : [`rc_st_note_storage ${quoteWords(name, ...words)}`];
}

/** A failure is reported, and so rolled back, only when the new databases have had time to initialize. */
function sparing(services: readonly ServiceChange[], commands: string): string {
  const names = services.flatMap(({ name, initializes }) => (initializes ? name : []));
  return names.length === 0
    ? commands
    : `{ ${commands} || { rc_st_await_first_start ${quoteWords(...names)}; false; }; }`;
}

/** Compose is always given the services by name and `--no-deps`, because it would otherwise start finished jobs again. */
function changeGroup(services: readonly ServiceChange[], sources: readonly string[]): readonly string[] {
  const having = (...actions: ServiceChange["action"][]): readonly ServiceChange[] =>
    services.filter(({ action }) => actions.includes(action));
  const call = (command: string, those: readonly ServiceChange[], rest = ""): readonly string[] =>
    those.length === 0 ? [] : [`{ ${command} ${quoteWords(...those.map(({ name }) => name))}${rest}; }`];
  const note = (those: readonly ServiceChange[]): readonly string[] => [
    ...(those.length === 0
      ? []
      : [`rc_st_note_hashes ${quoteWords(those.map(({ name }) => name).join(" "), ...sources)}`]),
    ...those.map(
      (one) =>
        `rc_st_note ${quoteWords(one.name, one.firstDigest, one.secrets, one.image, `${one.digest} ${one.releaseDigest}`)}`,
    ),
  ];
  const created = having("create", "adopt");
  const jobs = services.filter(({ isJob }) => isJob);
  const started = services.filter(({ isJob, isReturning, action }) => !isJob || !(isReturning || action === "adopt"));
  return [
    ...created.flatMap(({ name, keepsImage }) => (keepsImage ? `{ rc_st_pin_image ${quote(name)} || :; }` : [])),
    ...created.flatMap(({ name, containerName }) =>
      containerName === null ? [] : `rc_st_claim_name ${quoteWords(name, containerName)}`,
    ),
    ...call(
      "rc_st_create --force-recreate",
      having("create").filter(({ foundImageId }) => foundImageId === undefined),
    ),
    ...roundsOf(created.filter(({ action, foundImageId }) => action === "adopt" || foundImageId !== undefined)).flatMap(
      (round) => [
        ...round.flatMap(({ image, foundImageId }) =>
          foundImageId === undefined ? [] : `rc_st_point_tag ${quoteWords(image, foundImageId)}`,
        ),
        ...call(
          "rc_st_create --force-recreate",
          round.filter(({ action }) => action === "create"),
        ),
        ...call(
          "rc_st_create",
          round.filter(({ action }) => action === "adopt"),
        ),
      ],
    ),
    ...note(created.filter(({ isJob }) => !isJob)),
    ...call("rc_st_compose stop", having("restart"), " || rc_st_refused"),
    ...call("rc_st_note_restarts", having("adopt", "start")),
    ...call("rc_st_start", started),
    ...services.flatMap(noteStorage),
    ...call(`rc_st_settle ${graceOf(services)} ${quote(jobs.map(({ name }) => name).join(" "))}`, started),
    ...note(jobs),
  ];
}

/** A tag names one image at a time, so services that run different images under one tag are handled in turn. */
function roundsOf(services: readonly ServiceChange[]): readonly (readonly ServiceChange[])[] {
  const roundOf = ({ image, foundImageId }: ServiceChange): number =>
    [...new Set(services.flatMap((one) => (one.image === image ? [one.foundImageId] : [])))].indexOf(foundImageId);
  return [...groupBy(services, roundOf).values()];
}

/** Services of one image rarely wait for each other, so a crash of theirs fails the change at once. */
function graceOf(services: readonly { readonly image: string; readonly isJob?: boolean }[]): number {
  return new Set(services.flatMap(({ image, isJob }) => (isJob ? [] : image))).size > 1 ? START_GRACE_SECONDS : 0;
}

/** The record is restored like a file, and then tells the node which images to return to. */
function rollbackOfChange({ stack, adopts, irreversible, previous, before, groups }: StackChange): OperationRollback {
  if (irreversible !== null) return irreversible;
  const movesNames = groups.flat().some(({ containerName }) => containerName !== null);
  return [
    restoreFile(stackRecordPath(stack.name)),
    restoreFile(`${stackRecordPath(stack.name)}.earlier`),
    previous === null
      ? { phase: "stop", operation: withdrawStack({ name: stack.name }) }
      : {
          phase: "service",
          operation: restoreStack({ stack: previous, services: before, movesNames, wasAdopted: adopts }),
        },
  ];
}

const restoreStack = defineOperation<StackRollback>("restore-stack", {
  shell: ({ stack, services, movesNames, wasAdopted }) =>
    inTurn([
      open(stack),
      ...(wasAdopted ? [`rc_st_assume_record ${quote(foundLines(services))}`] : []),
      "rc_st_stops='' rc_st_creates='' rc_st_starts='' rc_st_lost=''",
      ...services.map(({ name, invocation, isJob, wasRunning, holdsData, formerReplicas }) =>
        formerReplicas !== undefined
          ? `rc_st_review_scale ${quoteWords(name, yesOrNo(wasRunning))}`
          : `rc_st_review ${quoteWords(name, invocation ?? "", yesOrNo(isJob), yesOrNo(wasRunning), yesOrNo(holdsData))}`,
      ),
      `rc_st_restore ${yesOrNo(movesNames)}`,
      ...(wasAdopted ? ['rm -f -- "$rc_st_record"'] : []),
      '{ [ -z "$rc_st_lost" ] || rc_fail container-failed "$rc_st_lost"; }',
    ]),
  functions: [...COMPOSE, ...STORAGE, restoreStackScript],
  simulate: simulated.restoreStack,
  inverse: () => [],
  runsProgram: true,
  mayStartServices: true,
});

/** Renders what a takeover found as the lines of a record. */
function foundLines(services: readonly ServiceBefore[]): string {
  return services
    .flatMap(({ name, found }) =>
      found === undefined ? [] : `service ${name} - - ${found.image} ${found.imageId} - -`,
    )
    .join("\n");
}

export const listFiles = defineOperation<StackFileList>("list-stack-files", {
  shell: ({ stack, paths }) => `rc_st_list_files ${quoteWords(stack, paths.join("\n"))}`,
  functions: [listFilesScript],
  simulate: simulated.simulateFileList,
  inverse: ({ stack }) => [restoreFile(shippedListPath(stack))],
  flush: "itself",
});

interface Named {
  readonly name: string;
}

/** Rolls back a first install. Without a record, the change has not created anything, and the containers are not its own. */
const withdrawStack = defineOperation<Named>("withdraw-stack", {
  shell: ({ name }) => `[ ! -e "$rc_state"/stack-${quote(name)} ] || rc_st_take_down ${quote(name)}`,
  functions: [...COMPOSE, removeStackScript],
  simulate: simulated.withdrawStack,
  inverse: () => [],
  runsProgram: true,
});

export const removeStack = defineOperation<Named>("remove-stack", {
  shell: ({ name }) =>
    inTurn([
      `rc_st_take_down ${quote(name)}`,
      'rm -f -- "$rc_st_record" "$rc_st_record.earlier"',
      "rc_st_prune",
      'rm -rf -- "$rc_st_record".*',
    ]),
  functions: [...COMPOSE, removeStackScript, stackImagesScript],
  simulate: simulated.simulateStackRemoval,
  inverse: () => "removes a stack",
  runsProgram: true,
});

export const restartStack = defineOperation<StackRestart>("restart-stack", {
  shell: ({ stack, services }) => {
    const names = quoteWords(...services.map(({ name }) => name));
    return inTurn([
      open(stack),
      `rc_st_need_recorded_storage ${quoteWords(...services.flatMap(({ name, holdsData }) => (holdsData ? name : [])))}`,
      `{ rc_st_compose stop ${names} || rc_st_refused; }`,
      `rc_st_start ${names}`,
      `rc_st_settle ${graceOf(services)} '' ${names}`,
    ]);
  },
  functions: [...COMPOSE, ...STORAGE],
  simulate: simulated.simulateStackRestart,
  inverse: () => "restarts a stack",
  runsProgram: true,
  mayStartServices: true,
});
