import { MAX_LOG_BYTES } from "../library.ts";
import followUnitsScript from "../services/follow-units.sh";
import { UNIT_RESULT_FUNCTION } from "../services/service-logs.ts";
import unitFunctionsScript from "./unit-functions.sh";

/**
 * Shell functions shared by systemd operations. They talk to the system manager, or to a user's manager through its
 * runtime directory. Unit names follow `--`, because `-.mount` is a valid name. `rc_my_enable USER NAME
 * enable|reenable` never re-enables a linked unit, which would remove its link, and reloads the manager even if it
 * fails.
 */
export const UNIT_FUNCTIONS = `rc_words_kept=${MAX_LOG_BYTES}
${UNIT_RESULT_FUNCTION}
${followUnitsScript}
${unitFunctionsScript}`;
