import dependentUnits from "./dependent-units.sh";
import { DIRECTORY_FUNCTIONS } from "./directories.ts";
import packageOf from "./package-of.sh";
import programFunctionsScript from "./program-functions.sh";
import unpackBinary from "./unpack-binary.sh";
import upgradeFunctionsScript from "./upgrade-functions.sh";

/**
 * What the effects of an upgrade share (DESIGN §3.5). The new file lies beside the one whose place it takes, as `.download-NAME`, with
 * that one's mode, owner, attributes and capabilities: while the service is down it is only renamed. What goes away has an empty
 * `.remove-NAME` there instead. A path that is a link is followed first, and stays one. All this goes by name, so only where root alone
 * can change names (`rc_up_alone`).
 *
 * A backup is a folder with a copy of each file and a `manifest.json`, written last, a line a file. `stopped` in it says that the upgrade has
 * touched the service: from then on the backup is how it was before, and nothing writes to it.
 */
export const UPGRADE_FUNCTIONS = `${DIRECTORY_FUNCTIONS}
${dependentUnits}
${packageOf}
${upgradeFunctionsScript}`;

/** Fetching, and what can be told of a program before the service stops for it. */
export const PROGRAM_FUNCTIONS = `${unpackBinary}
${programFunctionsScript}`;
