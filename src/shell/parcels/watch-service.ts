import { UNWATCHED } from "../../model/upgrade-effect.ts";
import type { EffectBlock } from "../block.ts";
import { watching } from "../functions/watching.ts";
import { quote } from "../text.ts";
import watchFunctionsScript from "./watch-functions.sh";

export const watchService: EffectBlock<"watch-service"> = (effect) => `rc_up_backup ${quote(effect.backup)}
# A dependent unit may fail while the service is still starting, so only the second attempt counts.
rc_up_start_dependents || rc_code='' rc_detail=''
${watching(effect.unit.name, effect, "rc_up")}
rc_up_start_dependents || return 1
rm -f -- "$rc_up_folder/${UNWATCHED}"`;

/** `rc_up_lasts NAME SECONDS`: what was just started is still the same process then. */
export const WATCH_FUNCTIONS = watchFunctionsScript;
