import dependentUnits from "./dependent-units.sh";
import { DIRECTORY_FUNCTIONS } from "./directories.ts";
import packageOf from "./package-of.sh";
import programFunctionsScript from "./program-functions.sh";
import unpackBinary from "./unpack-binary.sh";
import upgradeFunctionsScript from "./upgrade-functions.sh";

/**
 * Shell functions shared by upgrade operations. A new file is staged beside its target as `.download-NAME` with the
 * target's attributes, so only a rename happens while the service is down. An empty `.remove-NAME` marks a file for
 * removal. Links are followed and kept. The directory must be writable by root alone (`rc_up_alone`).
 *
 * A backup is a directory with a copy of each file and a `manifest.json`, which is written last. Once its `stopped`
 * file exists, the upgrade has touched the service and the backup is never rewritten.
 */
export const UPGRADE_FUNCTIONS = `${DIRECTORY_FUNCTIONS}
${dependentUnits}
${packageOf}
${upgradeFunctionsScript}`;

/** Shell functions that download a program and check it before the service is stopped. */
export const PROGRAM_FUNCTIONS = `${unpackBinary}
${programFunctionsScript}`;
