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

  const movesNames = groups.flat().some(({ containerName }) => containerName !== null);
  return [
    restoreFile(stackRecordPath(stack.name)),
    restoreFile(`${stackRecordPath(stack.name)}.earlier`),
    previous === null
      ? { phase: "stop", operation: withdrawStack({ name: stack.name }) }
      : {
          phase: "service",
          operation: restoreStack({
            stack: previous,
            services: before,
            movesNames,
            wasAdopted: adopts,
            leftovers,
            ...(wasClosed && { wasClosed }),
          }),
        },
  ];
}

const restoreStack = defineOperation<StackRollback>("restore-stack", {
  shell: ({ stack, services, movesNames, wasAdopted, wasClosed, leftovers }) => {
    const switched = services.filter((service) => service.switched !== undefined);
    const covered = [...new Set([...switched.map(({ name }) => name), ...leftovers])];
    const last = services.filter(({ outlastsSwitches }) => outlastsSwitches);

    const reloaded = services.filter(({ reload }) => reload !== undefined);
    const first = services.filter((service) => ![...switched, ...last, ...reloaded].includes(service));
    const restoreAll = [
      "rc_st_lost='' rc_st_postponed=''",
      ...[first, ...switched.map((service) => [service]), last, reloaded]
        .filter((group) => group.length !== 0)
        .map((group) => `{ ${inTurn(restoreGroup(group, movesNames))} || rc_st_defer_failure; }`),
      ...services.flatMap((service) => restorePostponed(service, movesNames)),
    ];

    return inTurn([
      open(stack),
      ...(covered.length === 0 ? [] : ["rc_sw_lock"]),
      ...(wasAdopted ? [`rc_st_assume_record ${quote(foundLines(services))}`] : []),
      ...(wasClosed ? restoreWithData(services, restoreAll) : restoreAll),
      // A service that went last may have held a port, name or address that an earlier one needs back.
      ...(last.length === 0 ? [] : [`{ [ -z "$rc_st_lost" ] || { ${inTurn(restoreAll)}; }; }`]),
      ...reloadCallers(services),
      ...(covered.length === 0 ? [] : [`rc_sw_uncover_ready ${quoteWords(...covered)}`, "exec 5>&-"]),
      ...reloadRestoredCallers(services),
      ...(wasAdopted ? ['rm -f -- "$rc_st_record"'] : []),
      "rc_st_rejoin_followers",
      "rc_st_report_failure",
    ]);
  },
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

/** If the earlier version cannot run in a temporary container, it is restored with an interruption. */
function restoreGroup(services: readonly ServiceBefore[], movesNames: boolean): readonly string[] {
  return [
    "rc_st_stops='' rc_st_creates='' rc_st_starts=''",
    ...services.map((service) =>
      reviewUnlessRefused(service, `rc_st_postponed="$rc_st_postponed "${quote(`${service.name} `)}`),
    ),
    ...services.flatMap(({ name, switched }) =>
      switched === undefined
        ? []
        : `{ [ -z "$rc_st_starts" ] || { rc_st_pin_image ${quote(name)} && ${cover(name, switched)}; } || rc_st_forget_failure; }`,
    ),
    `rc_st_restore ${yesOrNo(movesNames)}`,
  ];
}

/** Restored files may name a service that was not back yet when they were first refused. */
function restorePostponed(service: ServiceBefore, movesNames: boolean): readonly string[] {
  if (!service.validate) return [];
  const restore = inTurn([
    "rc_st_stops='' rc_st_creates='' rc_st_starts=''",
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

  const reloading = inTurn([
    ...(reload.validate === null
      ? []
      : [`rc_st_check_restored rc_st_validate_files ${quoteWords(name, ...reload.validate)}`]),
    `rc_st_reload ${quoteWords(name, ...reload.run)}`,
  ]);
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
