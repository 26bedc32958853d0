import { groupBy } from "../../../kit/group-by.ts";
import { buildHashOf } from "../../../model/node/image-build.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { Reload } from "../../../model/node/reloads.ts";
import { guessServer, provesItsReload } from "../../../model/node/servers.ts";
import { recordedDigests, type ServiceChange, type StackChange } from "../../../model/node/stack-change.ts";
import { encodeTarget, stackRecordHeader } from "../../../model/node/stack-facts.ts";
import { simulateStackChange } from "../../../simulation/stacks/stack-operations.ts";
import { BACKUP_STEPS, renderDataFile } from "../../backup/backup-operations.ts";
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

/** Removed containers stop early, because a new one may need their port, and go last, when nothing has failed. */
export const changeStack = defineOperation<StackChange>("change-stack", {
  shell: ({ stack, sources, role, adopts, groups, removals, groupsBeforeRemovals, leftovers, data, irreversible }) => {
    const dataName = `compose:${stack.name}`;
    const leaving = quoteWords(...removals.flatMap(({ containers }) => containers));
    const changed = new Set(groups.flat().map(({ name }) => name));
    const switches = new Set([
      ...leftovers,
      ...groups
        .flat()
        .filter(({ switched }) => switched)
        .map(({ name }) => name),
    ]);
    const serving = new Set(
      groups
        .flat()
        .filter((change) => keepsRunning(change))
        .map((change) => change.name),
    );
    const created = groups.flat().filter(isCreated);
    const change = (group: readonly ServiceChange[]): string =>
      inTurn(changeGroup(group, { sources, leftovers, adopts }, data === "restored"));
    const steps = groups.map((group) => sparing(groups.flat(), changeValidated(group, change)));
    const commands = [
      open(stack),
      ...(switches.size > 0 ? ["rc_sw_lock"] : []),
      ...checkNeeds(groups.flat()),
      ...created
        .filter(({ image, isReturning, keepsImage }) => isReturning && !keepsImage && buildHashOf(image) === null)
        .map(
          ({ name, firstDigest, releaseDigest, image }) =>
            `rc_st_return_image ${quoteWords(name, firstDigest, releaseDigest, image)}`,
        ),
      `rc_st_begin ${quote(stackRecordHeader({ ...stack, role }))} ${yesOrNo(adopts)}`,
      ...created.flatMap(noteHiddenFiles),
      "rc_st_ask_hashes",
      ...steps.slice(0, groupsBeforeRemovals),
      ...(leaving === "" ? [] : [`rc_timed docker stop ${leaving} >/dev/null`]),
      ...steps.slice(groupsBeforeRemovals),
      ...[...switches].filter((name) => !serving.has(name)).map((name) => `rc_sw_abandon ${quote(name)}`),
      ...(leaving === "" ? [] : [`rc_st_remove_containers ${leaving}`]),
      ...removals
        .filter(({ service }) => !changed.has(service))
        .map(({ service }) => `rc_st_set_line ${quote(service)}`),
      "rc_st_commit",
      ...(data === "restored" ? [`rc_my_backup finish-restore ${quote(dataName)}`] : []),
      ...(data === undefined
        ? []
        : [`rm -f -- ${renderDataFile(dataName, "accepted")}`, "rc_st_remove_closed_networks"]),
      "rc_st_rejoin_followers",
    ];
    if (data !== "restored") return irreversible === null ? inTurn(commands) : inTurnOrRejoin(commands);

    // The data is complete, so the writers of other stacks need not wait for this one to be healthy.
    return inTurnOrRejoin([`{ ${inTurn(commands)} || { rc_my_backup resume-others ${quote(dataName)}; false; }; }`]);
  },
  functions: [...CHANGE_FUNCTIONS, BACKUP_STEPS],
  simulate: simulateStackChange,
  inverse: (change) => rollbackOfChange(change, false),
  runsProgram: true,
  mayStartServices: true,
  onlyReloads,
});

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

export function noteHiddenFiles({
  name,
  image,
  action,
  isJob,
  keepsImage,
  hasVolumes,
}: ServiceChange): readonly string[] {
  const mayHide = action === "create" && hasVolumes && !isJob && !keepsImage;
  return mayHide ? [`rc_st_note_hidden ${quoteWords(name, image)}`] : [];
}

function noteStorage({ name, storage }: ServiceChange): readonly string[] {
  const words = storage?.flatMap(({ source, target }) => [encodeTarget(target), source]);
  return words === undefined ? [] : [`rc_st_note_storage ${quoteWords(name, ...words)}`];
}

/** A failure is reported, and so rolled back, only when the new databases have had time to initialize. */
export function sparing(services: readonly ServiceChange[], commands: string): string {
  const names = services.filter(({ initializes }) => initializes).map(({ name }) => name);
  return names.length === 0
    ? commands
    : `{ ${commands} || { rc_st_await_first_start ${quoteWords(...names)}; false; }; }`;
}

/**
 * Validates the files of running services before they are recreated. Refused files may name another service of the group,
 * so the others then go first, and the validation is repeated. A service whose network it shares cannot go first.
 */
function changeValidated(
  services: readonly ServiceChange[],
  change: (group: readonly ServiceChange[]) => string,
): string {
  const validated = services.filter(({ action, validate }) => validate && (action === "create" || action === "adopt"));
  if (validated.length === 0) return change(services);

  const check = inTurn(validated.flatMap(checkRecreation));
  const waiting = validated.flatMap(({ name, joins }) => [name, ...joins]);
  const last = services.filter((change) =>
    waiting.some((name) => [change.name, ...change.dependencies].includes(name)),
  );
  const first = services.filter((change) => !last.includes(change));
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
function changeGroup(
  services: readonly ServiceChange[],
  { sources, leftovers, adopts }: Pick<StackChange, "sources" | "leftovers" | "adopts">,
  isRestored: boolean,
): readonly string[] {
  const having = (...actions: ServiceChange["action"][]): readonly ServiceChange[] =>
    services.filter(({ action }) => actions.includes(action));
  const note = (those: readonly ServiceChange[]): readonly string[] => noteCreated(those, sources);
  const created = having("create", "adopt");
  const jobs = services.filter(({ isJob }) => isJob);
  const started = services.filter(({ isJob, isRun, action }) => (isJob ? isRun : action !== "reload"));
  const reloaded = having("reload");

  return [
    ...services.flatMap((change) => (created.includes(change) || change.switched ? pinImage(change) : [])),
    ...services.flatMap((change) =>
      adopts && change.action === "adopt" ? prepareAdoption(change) : startSwitch(change),
    ),
    ...claimNames(created),
    ...(isRestored ? createIfOutdated(created) : createAll(created, adopts)),
    ...note(created.filter(({ isJob }) => !isJob)),
    ...checkRestarts(
      having("restart"),
      started.filter(({ isJob, action }) => !isJob && action !== "restart"),
    ),
    ...call("rc_st_compose stop", having("restart"), " || rc_st_refused"),
    ...call("rc_st_note_restarts", having("adopt", "start")),
    ...startServices(started, adopts),
    ...services.flatMap(noteStorage),
    ...call(`rc_st_settle ${graceOf(services)} ${quote(jobs.map(({ name }) => name).join(" "))}`, started),
    ...reloaded.flatMap(validateFiles),
    ...reloaded.flatMap(reload),
    ...note([...jobs, ...reloaded]),
    ...call(
      "rc_sw_uncover",
      services.filter((change) => keepsRunning(change) && (change.switched || leftovers.includes(change.name))),
    ),
  ];
}

export function noteCreated(services: readonly ServiceChange[], sources: readonly string[]): readonly string[] {
  if (services.length === 0) return [];
  return [
    `rc_st_note_hashes ${quoteWords(services.map(({ name }) => name).join(" "), ...sources)}`,
    ...services.map(
      (change) =>
        `rc_st_note ${quoteWords(change.name, change.firstDigest, change.secrets, change.image, recordedDigests(change))}`,
    ),
  ];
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
  return precautions.length === 0
    ? []
    : [...pointTag(service), `{ ! rc_st_would_replace ${quote(name)} || { ${inTurn(precautions)}; }; }`];
}

function validateFiles({ name, reload }: ServiceChange): readonly string[] {
  const { files = [], validate = null } = reload ?? {};
  return [
    ...(files.length === 0 ? [] : [`rc_st_need_current_files ${quoteWords(name, ...files)}`]),
    ...(validate === null ? [] : [`rc_st_validate_files ${quoteWords(name, ...validate)}`]),
  ];
}

function reload({ name, reload }: ServiceChange): readonly string[] {
  return reload === undefined ? [] : [`rc_st_load_files ${quoteWords(name, ...reload.run)}`];
}

function call(command: string, services: readonly ServiceChange[], rest = ""): readonly string[] {
  return services.length === 0 ? [] : [`{ ${command} ${quoteWords(...services.map(({ name }) => name))}${rest}; }`];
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
  return roundsOf(services).flatMap((round) => [
    ...round.flatMap(pointTag),
    ...call(
      "rc_st_create --force-recreate",
      round.filter(({ action }) => action === "create"),
    ),
    ...(adopts ? replaceDependencies(round.filter(({ action }) => action === "adopt")) : []),
    ...call(
      "rc_st_create",
      round.filter(({ action }) => action === "adopt"),
    ),
  ]);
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
  const roundOf = ({ image, foundImageId }: ServiceChange): number =>
    [...new Set(services.filter((change) => change.image === image).map((change) => change.foundImageId))].indexOf(
      foundImageId,
    );
  return [...groupBy(services, roundOf).values()];
}
