import { WORDS_KEPT } from "../library.ts";
import unitFunctionsScript from "./unit-functions.sh";

/**
 * What the effects on units share. `rc_my_systemctl USER VERB …` speaks to the system's manager, or with a USER to that
 * user's own, for which its runtime folder must be named since nobody has logged in (pitfall 16). Names stand behind `--`:
 * `-.mount` is one (pitfall 14). `rc_my_enable USER NAME enable|reenable`: a linked file is never enabled anew, which would take
 * away the link that it is known by. It reloads the manager, as `systemctl enable` does, also where that fails.
 */
export const UNIT_FUNCTIONS = `rc_words_kept=${WORDS_KEPT}
${unitFunctionsScript}`;
