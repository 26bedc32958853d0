import type { PatchRestart } from "../../model/node/node-operation.ts";
import type { OperationBlock } from "../block.ts";
import aptUpdates from "../functions/apt-updates.sh";
import kernels from "../functions/kernels.sh";
import patch from "../functions/patch.sh";
import autoremoveFunctions from "../functions/patch-autoremove.sh";
import restartFunctions from "../functions/patch-restarts.sh";
import serviceChecks from "../functions/patch-services.sh";
import testedVersions from "../functions/patch-tested.sh";
import releaseLock from "../functions/release-lock.sh";
import { RUNNING_UNIT_FUNCTIONS } from "../functions/running-units.ts";
import staleModules from "../functions/stale-modules.sh";
import staleProcesses from "../functions/stale-processes.sh";
import { runValidation } from "../functions/validation.ts";
import rpmReboot from "../queries/rpm-reboot.sh";
import { quoteWords } from "../text.ts";

export const PATCH_FUNCTIONS: string = [
  patch,
  testedVersions,
  restartFunctions,
  serviceChecks,
  autoremoveFunctions,
  aptUpdates,
  RUNNING_UNIT_FUNCTIONS,
  staleProcesses,
  staleModules,
  kernels,
  releaseLock,
  rpmReboot,
].join("\n");

export const patchPackages: OperationBlock<"patch-packages"> = (operation) => {
  const { receipt, tested = "*", updates, exclude, restarts = [], mayReboot = false, autoremove, attempt } = operation;
  return `${defineServices(restarts)}
rc_pa_restarts=${restarts.length > 0} rc_pa_may_reboot=${mayReboot} rc_pa_may_restart=${operation.restarts !== undefined}
rc_pa_autoremove=${autoremove?.scope ?? "never"} rc_pa_declared_packages=${quoteWords(autoremove?.declared.join(" ") ?? "")}
rc_pa_is_resumed=${attempt?.isResumed ?? false}
rc_pa_patch ${quoteWords(receipt, tested, updates, ...exclude)}`;
};

function defineServices(restarts: readonly PatchRestart[]): string {
  const validators = restarts.map(
    ({ validate }, index) => `rc_pa_validator_${index}() {\n${validate === null ? ":" : runValidation(validate)}\n}`,
  );
  const calls = restarts.map(
    ({ unit }, index) => `"$1" ${quoteWords(unit.user ?? "", unit.name)} rc_pa_validator_${index} &&`,
  );
  return [...validators, "rc_pa_each_service() {", ...calls, ":", "}"].join("\n");
}
