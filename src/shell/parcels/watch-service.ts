import { HEALTH_UNCONFIRMED_FILE } from "../../model/upgrade-operation.ts";
import type { OperationBlock } from "../block.ts";
import { PROCESS_FUNCTIONS, renderHealthWatch } from "../functions/watching.ts";
import { quote } from "../text.ts";
import watchFunctionsScript from "./watch-functions.sh";

export const renderWatchService: OperationBlock<"watch-service"> = (
  operation,
) => `rc_up_backup ${quote(operation.backup)}
# A dependent unit may fail while the service is still starting, so only the second attempt counts.
rc_up_start_dependents || rc_code='' rc_detail=''
${renderHealthWatch(operation.unit.name, operation, "rc_up")}
rc_up_start_dependents || return 1
rm -f -- "$rc_up_folder/${HEALTH_UNCONFIRMED_FILE}"`;

/**
 * Shell functions that monitor a systemd service. `rc_up_lasts NAME SECONDS` checks that its process survives that
 * long.
 */
export const WATCH_FUNCTIONS: string = `${PROCESS_FUNCTIONS}\n${watchFunctionsScript}`;
