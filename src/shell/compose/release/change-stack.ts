import { buildHashOf } from "../../../model/node/image-build.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { Reload } from "../../../model/node/reloads.ts";
import { guessServer, provesItsReload } from "../../../model/node/servers.ts";
import { recordedDigests, type ServiceChange, type StackChange } from "../../../model/node/stack-change.ts";
import { encodeTarget, stackRecordHeader } from "../../../model/node/stack-facts.ts";
import { simulateStackChange } from "../../../simulation/stacks/stack-operations.ts";
import { BACKUP_STEPS } from "../../backup/backup-operations.ts";
import { defineOperation } from "../../operations/contract.ts";
import { quote, quoteWords } from "../../text.ts";
import hiddenFilesScript from "../data/hidden-files.sh";
import listHiddenScript from "../data/list-hidden.sh";
import checkGrantsScript from "../project/check-grants.sh";
import checkStartFirstScript from "../proxy/check-start-first.sh";
import { checkReloads, cover, START_FIRST_FUNCTIONS } from "../proxy/start-first.ts";
import {
  COMPOSE,
  graceOf,
  grantLines,
  inTurn,
  inTurnOrRejoin,
  open,
  REJOIN_FUNCTIONS,
  RELOAD_FUNCTIONS,
  STORAGE,
  yesOrNo,
} from "../stack-script.ts";
import changeStackScript from "./change-stack.sh";
import noteHashesScript from "./note-hashes.sh";
import { rollbackOfChange } from "./restore-stack.ts";
import { checkRestarts, MOVE_FUNCTIONS, startServices } from "./start-services.ts";

export const CHANGE_FUNCTIONS: readonly string[] = [
  ...COMPOSE,
  ...STORAGE,
  ...REJOIN_FUNCTIONS,
  ...START_FIRST_FUNCTIONS,
  ...MOVE_FUNCTIONS,
  checkGrantsScript,
  checkStartFirstScript,
  noteHashesScript,
  listHiddenScript,
  hiddenFilesScript,
  ...RELOAD_FUNCTIONS,
  changeStackScript,
];

export const changeStack = defineOperation<StackChange>("change-stack", {
  shell: renderStackChange,
  functions: [...CHANGE_FUNCTIONS, BACKUP_STEPS],
  simulate: simulateStackChange,
  inverse: (change) => rollbackOfChange(change, false),
  runsProgram: true,
  mayStartServices: true,
  onlyReloads,
});

function renderStackChange(change: StackChange): string {
  const { stack, data, irreversible } = change;
  const commands = [...beginChange(change), ...changeContainers(change), ...finishChange(change)];
  if (data !== "restored") return irreversible === null ? inTurn(commands) : inTurnOrRejoin(commands);

  // The data is complete, so the writers of other stacks need not wait for this one to be healthy.
  const resumeOthers = `rc_my_backup resume-others ${quote(`compose:${stack.name}`)}`;
  return inTurnOrRejoin([`{ ${inTurn(commands)} || { ${resumeOthers}; false; }; }`]);
}

/** Checks what the services need, and opens the stack's record. */
function beginChange(change: StackChange): readonly string[] {
  const { stack, role, adopts, groups } = change;
  const services = groups.flat();
  const created = services.filter(isCreated);

  return [
    open(stack),
    ...(listSwitches(change).length > 0 ? ["rc_sw_lock"] : []),
    ...checkNeeds(services),
    ...created.filter(needsEarlierImage).map(returnImage),
    `rc_st_begin ${quote(stackRecordHeader({ ...stack, role }))} ${yesOrNo(adopts)}`,
    ...created.flatMap(noteHiddenFiles),
    "rc_st_ask_hashes",
  ];
}

/** Removed containers stop early, because a new one may need their port, and go last, when nothing has failed. */
function changeContainers(change: StackChange): readonly string[] {
  const { groups, removals, groupsBeforeRemovals } = change;
  const services = groups.flat();
  const renderGroup = (group: readonly ServiceChange[]): string => inTurn(changeGroup(group, change));
  const steps = groups.map((group) => sparing(services, changeValidated(group, renderGroup)));

  // A service that keeps running ends its switch in its own group.
  const serving = namesOf(services.filter(keepsRunning));
  const abandoned = listSwitches(change).filter((name) => !serving.includes(name));

  const leaving = quoteWords(...removals.flatMap(({ containers }) => containers));
  return [
    ...steps.slice(0, groupsBeforeRemovals),
    ...(leaving === "" ? [] : [`rc_st_stop_outdated ${leaving}`]),
    ...steps.slice(groupsBeforeRemovals),
    ...abandoned.map((name) => `rc_sw_abandon ${quote(name)}`),
    ...(leaving === "" ? [] : [`rc_st_remove_containers ${leaving}`]),
  ];
}

/** Commits the record without the removed services, and clears what a restore or a closed start has left. */
function finishChange({ stack, groups, removals, data }: StackChange): readonly string[] {
  const dataName = `compose:${stack.name}`;
  const changed = namesOf(groups.flat());
  const removed = removals.filter(({ service }) => !changed.includes(service));

  const commands = [...removed.map(({ service }) => `rc_st_set_line ${quote(service)}`), "rc_st_commit"];
  if (data === "restored") commands.push(`rc_my_backup complete-restore "$rc_run" ${quote(dataName)}`);
  if (data !== undefined) commands.push("rc_st_remove_closed_networks");
  return [...commands, "rc_st_rejoin_followers"];
}

/** Lists the services that get a temporary container, or still have one from an earlier run. */
function listSwitches({ groups, leftovers }: StackChange): readonly string[] {
  const switched = groups.flat().filter((service) => service.switched);
  return [...new Set([...leftovers, ...namesOf(switched)])];
}

function namesOf(services: readonly ServiceChange[]): readonly string[] {
  return services.map(({ name }) => name);
}

/** A tag may have moved since the release to which a rollback returns. That of a build names its content. */
function needsEarlierImage({ image, isReturning, keepsImage }: ServiceChange): boolean {
  return isReturning === true && !keepsImage && buildHashOf(image) === null;
}

function returnImage({ name, alias = "-", releaseDigest, image }: ServiceChange): string {
  return `rc_st_return_image ${quoteWords(name, alias, releaseDigest, image)}`;
}

function onlyReloads({ stack, groups, removals }: StackChange, facts: NodeFacts): readonly Reload[] | null {
  const services = groups.flat();
  if (removals.length > 0 || services.some(({ action }) => action !== "reload")) return null;

  const containers = facts.stacks?.containers.filter((container) => container.stack === stack.name) ?? [];
  return services.map(({ name, reload }) => {
    const own = containers.filter(({ service }) => service === name);
    const command = reload?.run.join(" ") ?? "";
    return {
      isProven: own.every(({ server = guessServer(command) }) => provesItsReload(server, command)),
      invocations: own.map(({ invocation }) => invocation),
    };
  });
}

function keepsRunning({ isJob, replicas }: ServiceChange): boolean {
  return !isJob && replicas > 0;
}

function isCreated({ action }: ServiceChange): boolean {
  return action === "create" || action === "adopt";
}

/** Renders the checks of what services are granted, and of the files and storage that they need. */
export function checkNeeds(services: readonly ServiceChange[]): readonly string[] {
  const created = services.filter(isCreated);
  return [
    ...(created.length === 0 ? [] : [`rc_st_check_grants real ${quote(grantLines(created))}`]),
    ...services.flatMap(({ name, neededFiles }) => neededFiles.map((path) => `rc_st_need ${quoteWords(name, path)}`)),
    ...services.flatMap(needStorage),
  ];
}

function needStorage({ name, neededStorage }: ServiceChange): readonly string[] {
  return neededStorage.map(
    ({ source, identity, override }) => `rc_st_need_storage ${quoteWords(name, source, identity, override)}`,
  );
}

export function noteHiddenFiles(service: ServiceChange): readonly string[] {
  const { name, image, action, isJob, keepsImage, hasVolumes } = service;
  const mayHide = action === "create" && hasVolumes && !isJob && !keepsImage;
  return mayHide ? [`rc_st_note_hidden ${quoteWords(name, image)}`] : [];
}

function noteStorage({ name, storage }: ServiceChange): readonly string[] {
  const words = storage?.flatMap(({ source, target }) => [encodeTarget(target), source]);
  return words === undefined ? [] : [`rc_st_note_storage ${quoteWords(name, ...words)}`];
}

/** A failure is reported, and so rolled back, only when the new databases have had time to initialize. */
export function sparing(services: readonly ServiceChange[], commands: string): string {
  const names = namesOf(services.filter(({ initializes }) => initializes));
  if (names.length === 0) return commands;
  return `{ ${commands} || { rc_st_await_first_start ${quoteWords(...names)}; false; }; }`;
}

/**
 * Validates the files of running services before they are recreated. Refused files may name another service of the group,
 * so the others then go first, and the validation is repeated. A service whose network it shares cannot go first.
 */
function changeValidated(
  services: readonly ServiceChange[],
  change: (group: readonly ServiceChange[]) => string,
): string {
  const validated = services.filter((service) => service.validate && isCreated(service));
  if (validated.length === 0) return change(services);

  const waiting = new Set(validated.flatMap(({ name, joins }) => [name, ...joins]));
  const mustWait = ({ name, dependencies }: ServiceChange): boolean =>
    waiting.has(name) || dependencies.some((dependency) => waiting.has(dependency));
  const first = services.filter((service) => !mustWait(service));
  const last = services.filter(mustWait);

  const check = inTurn(validated.flatMap(checkRecreation));
  if (first.length === 0) return inTurn([check, change(services)]);

  const inOrder = inTurn(["rc_st_forget_failure", change(first), check, change(last)]);
  return `if ${check}; then ${change(services)}; else ${inOrder}; fi`;
}

function checkRecreation(service: ServiceChange): readonly string[] {
  const { name, action, validate } = service;
  const check = `rc_st_check_recreation ${quoteWords(name, ...(validate ?? []))}`;
  return [
    ...pinImage(service),
    ...pointTag(service),
    action === "adopt" ? `{ ! rc_st_would_replace ${quote(name)} || ${check}; }` : check,
  ];
}

function pinImage({ name, keepsImage }: ServiceChange): readonly string[] {
  return keepsImage ? [`{ rc_st_pin_image ${quote(name)} || :; }`] : [];
}

/** Compose is always given the services by name and `--no-deps`, because it would otherwise start finished jobs again. */
function changeGroup(services: readonly ServiceChange[], change: StackChange): readonly string[] {
  const start = keepingFinishedJobs(services, change, startGroup(services, change));
  return [...createGroup(services, change), ...start, ...finishGroup(services, change)];
}

/** Records the jobs that have succeeded even if another service fails, so that a retry does not run them again. */
function keepingFinishedJobs(
  services: readonly ServiceChange[],
  { sources }: StackChange,
  commands: readonly string[],
): readonly string[] {
  const notes = services
    .filter(({ isRun }) => isRun)
    .map((job) => `( rc_st_has_finished ${quote(job.name)} && ${inTurn(noteCreated([job], sources))} );`);
  return notes.length === 0 ? commands : [`{ ${inTurn(commands)} || { ${notes.join(" ")} false; }; }`];
}

/** Starts the temporary containers, and creates the new ones. */
function createGroup(services: readonly ServiceChange[], { sources, adopts, data }: StackChange): readonly string[] {
  const created = services.filter(isCreated);
  const needingImage = services.filter((service) => isCreated(service) || service.switched);
  const longRunning = created.filter(({ isJob }) => !isJob);
  const prepare = (service: ServiceChange): readonly string[] =>
    adopts && service.action === "adopt" ? prepareAdoption(service) : startSwitch(service);

  return [
    ...needingImage.flatMap(pinImage),
    ...services.flatMap(prepare),
    ...claimNames(created),
    ...(data === "restored" ? createIfOutdated(created) : createAll(created, adopts)),
    ...noteCreated(longRunning, sources),
  ];
}

/** Starts or restarts the containers, and waits for them. */
function startGroup(services: readonly ServiceChange[], { adopts }: StackChange): readonly string[] {
  const restarted = filterByAction(services, "restart");
  const started = services.filter(({ isJob, isRun, action }) => (isJob ? isRun : action !== "reload"));
  const otherStarted = started.filter(({ isJob, action }) => !isJob && action !== "restart");
  const jobs = namesOf(services.filter(({ isJob }) => isJob));

  return [
    ...checkRestarts(restarted, otherStarted),
    ...call("rc_st_compose stop", restarted, " || rc_st_refused"),
    ...call("rc_st_note_restarts", filterByAction(services, "adopt", "start")),
    ...startServices(started, adopts),
    ...services.flatMap(noteStorage),
    ...call(`rc_st_settle ${graceOf(services)} ${quote(jobs.join(" "))}`, started),
  ];
}

/** Runs the reloads, and ends the switches. */
function finishGroup(services: readonly ServiceChange[], { sources, leftovers }: StackChange): readonly string[] {
  const reloaded = filterByAction(services, "reload");
  const jobs = services.filter(({ isJob }) => isJob);
  const covered = services.filter(keepsRunning).filter(({ name, switched }) => switched || leftovers.includes(name));

  return [
    ...reloaded.flatMap(validateFiles),
    ...reloaded.flatMap(reload),
    // Jobs and reloads are recorded only after their success, so that a failed one stays due.
    ...noteCreated([...jobs, ...reloaded], sources),
    ...call("rc_sw_uncover", covered),
  ];
}

function filterByAction(
  services: readonly ServiceChange[],
  ...actions: readonly ServiceChange["action"][]
): readonly ServiceChange[] {
  return services.filter(({ action }) => actions.includes(action));
}

export function noteCreated(services: readonly ServiceChange[], sources: readonly string[]): readonly string[] {
  if (services.length === 0) return [];
  return [`rc_st_note_hashes ${quoteWords(namesOf(services).join(" "), ...sources)}`, ...services.map(noteService)];
}

function noteService(service: ServiceChange): string {
  const { name, replicas, secrets, image } = service;
  return `rc_st_note ${quoteWords(name, String(replicas), secrets, image, recordedDigests(service))}`;
}

/** Gives every service containers that have never run, and keeps those of removed services from starting at a boot. */
export function replaceAll({ groups, removals }: StackChange): readonly string[] {
  const services = groups.flat();
  const leaving = removals.flatMap(({ containers }) => containers);
  return [
    ...services.flatMap(pinImage),
    ...claimNames(services),
    ...createAll(services, false),
    ...(leaving.length === 0 ? [] : [`rc_ct update --restart no ${quoteWords(...leaving)} >/dev/null`]),
  ];
}

function claimNames(services: readonly ServiceChange[]): readonly string[] {
  return services.flatMap(({ name, containerName }) =>
    containerName === null ? [] : `rc_st_claim_name ${quoteWords(name, containerName)}`,
  );
}

function startSwitch(service: ServiceChange): readonly string[] {
  const { name, switched, isReturning } = service;
  return switched ? [...pointTag(service), cover(name, switched, !isReturning)] : [];
}

/** Only Compose can tell whether a takeover replaces a container. If so, that gets the precautions of a release. */
function prepareAdoption(service: ServiceChange): readonly string[] {
  const { name, switched, reloads = [] } = service;
  const precautions = [...checkReloads(switched?.callers?.reloads ?? reloads), ...startSwitch(service)];
  if (precautions.length === 0) return [];
  return [...pointTag(service), `{ ! rc_st_would_replace ${quote(name)} || { ${inTurn(precautions)}; }; }`];
}

/** A container that sees an earlier file needs a restart, which only a validation makes safe. */
function validateFiles({ name, reload }: ServiceChange): readonly string[] {
  const { files = [], validate = null } = reload ?? {};
  if (validate === null) return files.length === 0 ? [] : [`rc_st_need_current_files ${quoteWords(name, ...files)}`];

  const words = quoteWords(name, ...validate);
  return [ifStale(name, files, `rc_st_validate_for_restart ${words}`, `rc_st_validate_files ${words}`)];
}

function reload({ name, reload }: ServiceChange): readonly string[] {
  if (reload === undefined) return [];
  const load = `rc_st_load_files ${quoteWords(name, ...reload.run)}`;
  return [reload.validate === null ? load : ifStale(name, reload.files, `rc_st_remount_files ${quote(name)}`, load)];
}

function ifStale(service: string, files: readonly string[], stale: string, current: string): string {
  if (files.length === 0) return current;
  return `if rc_st_has_stale_file ${quoteWords(service, ...files)}; then ${stale}; else ${current}; fi`;
}

/** Renders nothing without services, because Compose would take an empty list for all of them. */
function call(command: string, services: readonly ServiceChange[], rest = ""): readonly string[] {
  return services.length === 0 ? [] : [`{ ${command} ${quoteWords(...namesOf(services))}${rest}; }`];
}

function pointTag({ image, foundImageId }: ServiceChange): readonly string[] {
  if (buildHashOf(image) !== null) return [`rc_st_use_build ${quoteWords(image, foundImageId ?? image)}`];
  return foundImageId === undefined ? [] : [`rc_st_use_found ${quoteWords(image, foundImageId)}`];
}

/** A restore has just created the containers, but may have changed a file of their variables since. */
function createIfOutdated(services: readonly ServiceChange[]): readonly string[] {
  return call("rc_st_are_current", services, ` || { ${inTurn(createAll(services, false))}; }`);
}

function createAll(services: readonly ServiceChange[], adopts: boolean): readonly string[] {
  return roundsOf(services).flatMap((round) => {
    const adopted = filterByAction(round, "adopt");
    return [
      ...round.flatMap(pointTag),
      ...call("rc_st_create --force-recreate", filterByAction(round, "create")),
      ...(adopts ? replaceDependencies(adopted) : []),
      ...call("rc_st_create", adopted),
    ];
  });
}

/** Older versions of Compose recreate a service together with one that it depends on, if they are given both. */
function replaceDependencies(services: readonly ServiceChange[]): readonly string[] {
  return services
    .filter(({ name }) => services.some((other) => other.dependencies.includes(name)))
    .toSorted((a, b) => a.dependencies.length - b.dependencies.length)
    .map(({ name }) => `{ ! rc_st_would_replace ${quote(name)} || rc_st_create ${quote(name)}; }`);
}

/** A tag names one image at a time, so services that run different images under one tag are handled in turn. */
function roundsOf(services: readonly ServiceChange[]): readonly (readonly ServiceChange[])[] {
  const roundOf = ({ image, foundImageId }: ServiceChange): number => {
    const withSameTag = services.filter((service) => service.image === image);
    const imageIds = new Set(withSameTag.map((service) => service.foundImageId));
    return [...imageIds].indexOf(foundImageId);
  };
  return [...Map.groupBy(services, roundOf).values()];
}
