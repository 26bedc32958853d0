import { NOT_NEEDED } from "../../model/node/node-facts.ts";
import * as simulatedCommands from "../../simulation/commands.ts";
import type { OperationBlock } from "../block.ts";
import { DIRECTORY_FUNCTIONS } from "../functions/directories.ts";
import firewallFunctions from "../functions/firewall.sh";
import kernelFunctions from "../functions/kernels.sh";
import networkFunctions from "../functions/network-settings.sh";
import { PACKAGE_FUNCTIONS } from "../functions/packages.ts";
import rebootFunction from "../functions/reboot.sh";
import mountFunctions from "../functions/required-mounts.sh";
import { RUNNING_UNIT_FUNCTIONS } from "../functions/running-units.ts";
import { hereDocumentOnFd5, STEP_FUNCTIONS } from "../functions/steps.ts";
import { renderRunStep } from "../parcels/run-step.ts";
import { mayHideFailure, strictScript } from "../strict-script.ts";
import { quote } from "../text.ts";
import { discardUnfinishedResult, noteUnfinishedResult } from "../unfinished-result.ts";
import type { OperationDefinitions } from "./contract.ts";
import { RUNS_COMMAND, undeclaredRollback } from "./contract.ts";

/**
 * Renders a `command` resource. It runs in its own shell, so an open quote or an `exit` cannot affect the rest of the
 * script. It is skipped if `creates` exists, even as a dangling link.
 */
const runCommand: OperationBlock<"run-command"> = ({ run, creates }) => {
  const script = mayHideFailure(run, "pipe") ? strictScript(run, "pipe") : run;
  const timed = `rc_my_bounded rc_timed /bin/sh -c "$rc_my_reader" ${hereDocumentOnFd5(script)}`;
  if (creates === null) return timed;
  const path = quote(creates);
  return `${discardUnfinishedResult(creates)}
if [ -e ${path} ] || [ -L ${path} ]; then rc_code=${NOT_NEEDED}; return 0; fi
${noteUnfinishedResult(creates)}
${timed}`;
};

export const COMMAND_OPERATIONS = {
  "run-command": {
    shell: runCommand,
    functions: [STEP_FUNCTIONS],
    simulate: simulatedCommands.runCommand,
    isNotNeeded: (node, { creates }) => creates !== null && node.files.get(creates) !== undefined,
    inverse: () => RUNS_COMMAND,
    runsProgram: true,
    mayStartServices: true,
  },
  "run-step": {
    shell: renderRunStep,
    functions: [DIRECTORY_FUNCTIONS, STEP_FUNCTIONS],
    simulate: simulatedCommands.runStep,
    inverse: undeclaredRollback,
    runsProgram: true,
    mayStartServices: true,
  },
  reboot: {
    shell: ({ digest }) => `rc_reboot ${quote(digest)}`,
    functions: [
      PACKAGE_FUNCTIONS,
      kernelFunctions,
      RUNNING_UNIT_FUNCTIONS,
      firewallFunctions,
      networkFunctions,
      mountFunctions,
      rebootFunction,
    ],
    simulate: (node) => {
      node.boots += 1;
      node.lastEndMs = node.nowMs;
      node.rebootRequired = false;
      return null;
    },
    inverse: () => "reboots the node",
    flush: "itself",
  },
} satisfies Partial<OperationDefinitions>;
