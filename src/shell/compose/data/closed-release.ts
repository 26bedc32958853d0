import { HAS_OPENED } from "../../../model/node/failure-messages.ts";
import { OPENED_NOTE } from "../../../model/node/rollback-notes.ts";
import type { ClosedRelease, ServiceChange } from "../../../model/node/stack-change.ts";
import { stackRecordHeader } from "../../../model/node/stack-facts.ts";
import { unitOfOwner } from "../../../model/unit.ts";
import * as simulated from "../../../simulation/stacks/closed-release.ts";
import { INSTALLING_BACKUP_STEPS } from "../../backup/backup-operations.ts";
import { defineOperation, type OperationRollback, STAYS } from "../../operations/contract.ts";
import { quote, quoteWords } from "../../text.ts";
import {
  CHANGE_FUNCTIONS,
  checkNeeds,
  noteCreated,
  noteHiddenFiles,
  replaceAll,
  sparing,
} from "../release/change-stack.ts";
import { rollbackOfChange } from "../release/restore-stack.ts";
import { renderStart } from "../release/start-services.ts";
import { graceOf, inTurn, open } from "../stack-script.ts";
import closedReleaseScript from "./closed-release.sh";

const FUNCTIONS = [...CHANGE_FUNCTIONS, ...INSTALLING_BACKUP_STEPS, closedReleaseScript];

const namesOf = (services: readonly ServiceChange[]): string => quoteWords(...services.map(({ name }) => name));

/**
 * Stops a stack, saves its data, and creates closed containers. The snapshot is requested only then, because an old container
 * could still start at a boot, and take writes.
 */
export const closeStack = defineOperation<ClosedRelease>("close-stack", {
  shell: ({ change, override, carried, newPorts, storage }) => {
    const { stack, role, groups } = change;
    const services = groups.flat();
    const images = services.map(({ name, image }) => `${name} ${image}`).join("\n");
    return inTurn([
      open(stack),
      "rc_sw_lock",
      "rc_st_need_overrides",
      ...newPorts.map((port) => `rc_st_need_free_port ${quoteWords(port.protocol, port.published, port.address)}`),
      ...checkNeeds(services),
      ...services.flatMap(noteHiddenFiles),
      `rc_st_store .closed ${quote(override)}`,
      "rc_my_install_backup",
      `rc_my_backup begin-release ${quoteWords(`compose:${stack.name}`, storage.join("\n"), ...carried.flatMap(({ mount, key }) => [mount, key]))}`,
      `rc_st_begin ${quote(stackRecordHeader({ ...stack, role }))} no`,
      "rc_st_use_closed_files",
      ...replaceAll(change),
      `rc_st_need_closed ${namesOf(services)}`,
      // A restart of Docker may have started an old container since the snapshot.
      "rc_st_need_same_engine",
      `rc_my_backup close-release ${quoteWords(`compose:${stack.name}`, images)}`,
    ]);
  },
  functions: FUNCTIONS,
  simulate: simulated.simulateClosing,
  inverse: rollbackOfRelease,
  flush: "at-end",
  runsProgram: true,
  mayStartServices: true,
});

function rollbackOfRelease({ change }: ClosedRelease): OperationRollback {
  const steps = rollbackOfChange(change, true);
  const check = needUnopened({ name: change.stack.name });
  return typeof steps === "string" ? steps : [{ phase: "check", operation: check }, ...steps];
}

/** A step whose script was killed may still be running, and may yet open the stack. */
const needUnopened = defineOperation<{ readonly name: string }>("need-unopened", {
  shell: ({ name }) => `exec 5>>"$rc_state"/stack-${quote(name)}.lock
flock 5
! grep -qw ${OPENED_NOTE} "$rc_attempt/notes" || rc_fail ${STAYS} ${quote(HAS_OPENED)}`,
  simulate: () => null,
  inverse: () => [],
});

/** Runs the jobs, and starts the closed services. Once they are healthy, the release no longer goes back by itself. */
export const tryStack = defineOperation<ClosedRelease>("try-stack", {
  shell: ({ change: { stack, role, groups, sources }, generation }) => {
    const services = groups.flat();
    return inTurn([
      open(stack),
      "rc_sw_lock",
      "rc_st_use_closed_files",
      ...groups.map((group) => sparing(services, inTurn(startClosed(group)))),
      "rc_st_use_open_files",
      "rc_st_ask_hashes",
      ...noteCreated(services, sources),
      `rc_st_note_closed ${namesOf(services.filter(({ isJob }) => !isJob))}`,
      "rc_flush_disks",
      `rc_st_end_rollbacks ${quoteWords(unitOfOwner(role), OPENED_NOTE)}`,
      `rc_my_backup open-release ${quoteWords(`compose:${stack.name}`, String(generation))}`,
      "{ rc_st_compose stop || rc_st_refused; }",
    ]);
  },
  functions: FUNCTIONS,
  simulate: simulated.simulateTrial,
  inverse: () => [],
  flush: "at-end",
  runsProgram: true,
  mayStartServices: true,
});

function startClosed(services: readonly ServiceChange[]): readonly string[] {
  const jobs = services
    .filter(({ isJob }) => isJob)
    .map(({ name }) => name)
    .join(" ");
  return [renderStart(services), `rc_st_settle ${graceOf(services)} ${quote(jobs)} ${namesOf(services)}`];
}
