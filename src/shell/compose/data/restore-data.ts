import type { StackChange } from "../../../model/node/stack-change.ts";
import { stackRecordHeader } from "../../../model/node/stack-facts.ts";
import { INSTALLING_BACKUP_STEPS, RESTORES_DATA, renderPutBack } from "../../backup/backup-operations.ts";
import { defineOperation } from "../../operations/contract.ts";
import { quote, quoteWords } from "../../text.ts";
import { CHANGE_FUNCTIONS, replaceAll } from "../release/change-stack.ts";
import { inTurn, open } from "../stack-script.ts";

interface StackRestore extends StackChange {
  /** The volumes that the stack mounts, and that Compose does not create. */
  readonly externalVolumes: readonly string[];
  /** The paths of the node that its services mount. */
  readonly paths: readonly string[];
}

/**
 * Puts the requested snapshot in place, before the change that starts the stack. Its containers are created first, because
 * Docker sets the owner of a new volume, and because no boot starts a container that has never run.
 */
export const restoreStackData = defineOperation<StackRestore>("restore-stack-data", {
  shell: (change) => {
    const { stack, role, externalVolumes, paths } = change;
    const data = `compose:${stack.name}`;
    return inTurn([
      open(stack),
      `rc_st_begin ${quote(stackRecordHeader({ ...stack, role }))} no`,
      "rc_my_install_backup",
      `rc_my_backup prepare-restore ${quote(data)}`,
      ...(externalVolumes.length === 0 ? [] : [`rc_my_backup create-volumes ${quoteWords(data, ...externalVolumes)}`]),
      ...(paths.length === 0 ? [] : [`rc_my_backup create-paths ${quoteWords(data, ...paths)}`]),
      ...replaceAll(change),
      renderPutBack(data),
    ]);
  },
  functions: [...CHANGE_FUNCTIONS, ...INSTALLING_BACKUP_STEPS],
  simulate: () => null,
  inverse: () => RESTORES_DATA,
  runsProgram: true,
});
