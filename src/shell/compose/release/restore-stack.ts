import type { ServiceBefore, StackChange, StackRollback } from "../../../model/node/stack-change.ts";
import { stackRecordPath } from "../../../model/node/stack-facts.ts";
import * as simulated from "../../../simulation/stacks/stack-operations.ts";
import { BACKUP_STEPS } from "../../backup/backup-operations.ts";
import { defineOperation, type OperationRollback, restoreFile } from "../../operations/contract.ts";
import { quote, quoteWords } from "../../text.ts";
import closedReleaseScript from "../data/closed-release.sh";
import { cover, reloadCallers, reloadRestoredCallers, START_FIRST_FUNCTIONS } from "../proxy/start-first.ts";
import { COMPOSE, inTurn, open, REJOIN_FUNCTIONS, RELOAD_FUNCTIONS, STORAGE, yesOrNo } from "../stack-script.ts";
import removeStackScript from "./remove-stack.sh";
import restoreStackScript from "./restore-stack.sh";

/** The record is restored like a file, and then tells the node which images to return to. */
export function rollbackOfChange(
  { stack, adopts, irreversible, previous, before, groups, leftovers }: StackChange,
  wasClosed: boolean,
): OperationRollback {
  if (irreversible !== null) return irreversible;

  const recordPath = stackRecordPath(stack.name);
  const records = [restoreFile(recordPath), restoreFile(`${recordPath}.earlier`)];
  if (previous === null) return [...records, { phase: "stop", operation: withdrawStack({ name: stack.name }) }];

  const operation = restoreStack({
    stack: previous,
    services: before,
    movesNames: groups.flat().some(({ containerName }) => containerName !== null),
    wasAdopted: adopts,
    leftovers,
    ...(wasClosed && { wasClosed }),
  });
  return [...records, { phase: "service", operation }];
}

const restoreStack = defineOperation<StackRollback>("restore-stack", {
  shell: renderStackRollback,
  functions: [
    ...COMPOSE,
    ...STORAGE,
    ...REJOIN_FUNCTIONS,
    ...START_FIRST_FUNCTIONS,
    ...RELOAD_FUNCTIONS,
    BACKUP_STEPS,
    restoreStackScript,
    closedReleaseScript,
  ],
  simulate: simulated.restoreStack,
  inverse: () => [],
  runsProgram: true,
  mayStartServices: true,
});

function renderStackRollback(rollback: StackRollback): string {
  const { stack, services, movesNames, wasAdopted, wasClosed, leftovers } = rollback;
  const switched = services.filter((service) => service.switched !== undefined).map(({ name }) => name);
  const covered = [...new Set([...switched, ...leftovers])];
  const hasSwitches = covered.length > 0;

  const commands = [open(stack)];
  if (hasSwitches) commands.push("rc_sw_lock");
  // A project that was taken over had no record, so it gets one until the rollback ends.
  if (wasAdopted) commands.push(`rc_st_assume_record ${quote(foundLines(services))}`);

  const restoreAll = restoreServices(services, movesNames);
  commands.push(...(wasClosed ? restoreWithData(services, restoreAll) : restoreAll));

  // A service that went last may have held a port, name or address that an earlier one needs back.
  const retriesAfterFailure = services.some(({ outlastsSwitches }) => outlastsSwitches);
  if (retriesAfterFailure) commands.push(`{ [ -z "$rc_st_lost" ] || { ${inTurn(restoreAll)}; }; }`);

  commands.push(...reloadCallers(services));
  // Closing descriptor 5 releases the lock of `rc_sw_lock`.
  if (hasSwitches) commands.push(`rc_sw_uncover_ready ${quoteWords(...covered)}`, "exec 5>&-");
  commands.push(...reloadRestoredCallers(services));

  if (wasAdopted) commands.push('rm -f -- "$rc_st_record"');
  return inTurn([...commands, "rc_st_rejoin_followers", "rc_st_report_failure"]);
}

/** A failure is reported only at the end, so that it keeps no other group from being restored. */
function restoreServices(services: readonly ServiceBefore[], movesNames: boolean): readonly string[] {
  return [
    "rc_st_lost='' rc_st_postponed=''",
    ...groupInOrder(services).map((group) => `{ ${inTurn(restoreGroup(group, movesNames))} || rc_st_defer_failure; }`),
    ...services.flatMap((service) => restorePostponed(service, movesNames)),
  ];
}

/** As in the change, each switch is a group of its own, and the reloads come last. */
function groupInOrder(services: readonly ServiceBefore[]): readonly (readonly ServiceBefore[])[] {
  const switched = services.filter((service) => service.switched !== undefined);
  const outlasting = services.filter(({ outlastsSwitches }) => outlastsSwitches);
  const reloaded = services.filter(({ reload }) => reload !== undefined);

  const later = new Set([...switched, ...outlasting, ...reloaded]);
  const first = services.filter((service) => !later.has(service));
  const groups = [first, ...switched.map((service) => [service]), outlasting, reloaded];
  return groups.filter((group) => group.length > 0);
}

/** Until the node has the request, the new version has not started, and the data is as it was. */
function restoreWithData(services: readonly ServiceBefore[], withoutData: readonly string[]): readonly string[] {
  const started = services.filter(({ isJob, wasRunning }) => wasRunning && !isJob).map(({ name }) => name);
  const cancel = '{ rc_my_backup cancel-release "compose:$rc_st_name" || rc_st_forget_failure; }';
  const resume = `rc_st_resume_stopped ${quoteWords(...started)}`;
  return [
    "rc_st_lost=''",
    `if rc_st_is_closed; then rc_st_return_data ${quoteWords(...started)}; else ${inTurn([cancel, ...withoutData, resume])}; fi`,
    "rc_st_remove_closed_networks",
  ];
}

/** Reviewing a service adds it to these lists, on which `rc_st_restore` then acts. */
const CLEAR_LISTS = "rc_st_stops='' rc_st_creates='' rc_st_starts=''";

function restoreGroup(services: readonly ServiceBefore[], movesNames: boolean): readonly string[] {
  const postpone = ({ name }: ServiceBefore): string => `rc_st_postponed="$rc_st_postponed "${quote(`${name} `)}`;
  return [
    CLEAR_LISTS,
    ...services.map((service) => reviewUnlessRefused(service, postpone(service))),
    ...services.flatMap(tryToCover),
    `rc_st_restore ${yesOrNo(movesNames)}`,
  ];
}

/** If the earlier version cannot run in a temporary container, it is restored with an interruption. */
function tryToCover({ name, switched }: ServiceBefore): readonly string[] {
  if (switched === undefined) return [];

  const startTemporary = `rc_st_pin_image ${quote(name)} && ${cover(name, switched)}`;
  return [`{ [ -z "$rc_st_starts" ] || { ${startTemporary}; } || rc_st_forget_failure; }`];
}

/** Restored files may name a service that was not back yet when they were first refused. */
function restorePostponed(service: ServiceBefore, movesNames: boolean): readonly string[] {
  if (!service.validate) return [];

  const restore = inTurn([
    CLEAR_LISTS,
    reviewUnlessRefused(service, `rc_st_defer_refusal ${quote(service.name)} "$rc_st_refusal"`),
    `rc_st_restore ${yesOrNo(movesNames)}`,
  ]);
  return [`case $rc_st_postponed in *${quote(` ${service.name} `)}*) ${restore} || rc_st_defer_failure ;; esac`];
}

function reviewUnlessRefused(service: ServiceBefore, onRefusal: string): string {
  const { name, validate } = service;
  if (!validate) return review(service);

  const validated = `rc_st_review_validated ${quoteWords(name, review(service), ...validate)}`;
  return `{ ${validated} || { [ -n "$rc_st_refusal" ] && ${onRefusal}; }; }`;
}

function review({ name, invocation, isJob, wasRunning, holdsData, formerReplicas, reload }: ServiceBefore): string {
  if (formerReplicas !== undefined) return `rc_st_review_scale ${quoteWords(name, yesOrNo(wasRunning))}`;

  const plain = `rc_st_review ${quoteWords(name, invocation ?? "", ...[isJob, wasRunning, holdsData].map(yesOrNo))}`;
  if (reload === undefined) return plain;

  const { validate, run } = reload;
  const checks =
    validate === null ? [] : [`rc_st_check_restored rc_st_validate_files ${quoteWords(name, ...validate)}`];
  const reloading = inTurn([...checks, `rc_st_reload ${quoteWords(name, ...run)}`]);
  return `if rc_st_was_reloaded ${quote(name)}; then rc_st_reload_restored ${quoteWords(name, reloading)}; else ${plain}; fi`;
}

/** Renders what a takeover found as the lines of a record. */
function foundLines(services: readonly ServiceBefore[]): string {
  return services
    .flatMap(({ name, found }) =>
      found === undefined ? [] : `service ${name} - - ${found.image} ${found.imageId} - -`,
    )
    .join("\n");
}

/** Rolls back a first install. Without a record, the change has not created anything, and the containers are not its own. */
const withdrawStack = defineOperation<{ readonly name: string }>("withdraw-stack", {
  shell: ({ name }) => `[ ! -e "$rc_state"/stack-${quote(name)} ] || rc_st_take_down ${quote(name)}`,
  functions: [...COMPOSE, ...START_FIRST_FUNCTIONS, removeStackScript],
  simulate: simulated.withdrawStack,
  inverse: () => [],
  runsProgram: true,
});
