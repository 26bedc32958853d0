import type { NodeEffect } from "../../model/node/node-effect.ts";
import type { EffectBlock } from "../block.ts";
import ACCOUNT_FUNCTIONS from "../functions/accounts.sh";
import { DEFINITION_FUNCTIONS } from "../functions/container-definition.ts";
import { CONTAINER_FUNCTIONS, REPLACE_FUNCTIONS } from "../functions/containers.ts";
import { FILE_FUNCTIONS } from "../functions/files.ts";
import { FOLDER_FUNCTIONS } from "../functions/folders.ts";
import LOAD_FUNCTIONS from "../functions/load-config.sh";
import { PACKAGE_FUNCTIONS } from "../functions/packages.ts";
import { STEP_FUNCTIONS } from "../functions/steps.ts";
import { UNIT_FUNCTIONS } from "../functions/units.ts";
import { PROGRAM_FUNCTIONS, UPGRADE_FUNCTIONS } from "../functions/upgrades.ts";
import { candidateValidation, runValidation } from "../functions/validation.ts";
import { contentFunctions, makeDirectory, writeFile } from "../functions/write-file.ts";
import { removeAccount, setAccount } from "./accounts.ts";
import { checkConfig, loadConfig } from "./check-config.ts";
import {
  CONTAINER_WATCH_FUNCTIONS,
  dropContainer,
  fetchImage,
  keepContainer,
  makeContainer,
  startContainer,
  stopContainer,
  swapContainer,
  undoContainerStart,
  undoContainerStop,
  undoContainerSwap,
  watchContainer,
} from "./containers.ts";
import { removeDirectory, removeFile } from "./files.ts";
import { changePackage, changePackages } from "./packages.ts";
import { PATCH_FUNCTIONS, patchPackages } from "./patch.ts";
import { clearPending, notePending } from "./pending.ts";
import { reboot } from "./reboot.ts";
import { runCommand } from "./run-command.ts";
import { runStep } from "./run-step.ts";
import { disableUnit, enableUnit, reloadDaemon, reloadUnit, restartUnit, startUnit, stopUnit } from "./units.ts";
import {
  checkProgram,
  dropStaged,
  fetchProgram,
  keepBackup,
  placeStaged,
  stageBackup,
  stageFile,
  stopService,
  undoFiles,
  undoStart,
  undoStop,
} from "./upgrades.ts";
import { WATCH_FUNCTIONS, watchService } from "./watch-service.ts";

/** All of them go through the same states. */
const CONTAINERS = [UPGRADE_FUNCTIONS, CONTAINER_FUNCTIONS, REPLACE_FUNCTIONS, CONTAINER_WATCH_FUNCTIONS] as const;

type Row<Do extends NodeEffect["do"]> = readonly [render: EffectBlock<Do>, ...functions: readonly string[]];

/** Each effect as shell, with the functions that its body calls. */
const EFFECTS: { readonly [Do in NodeEffect["do"]]: Row<Do> } = {
  "install-package": [changePackage, PACKAGE_FUNCTIONS],
  "remove-package": [changePackage, PACKAGE_FUNCTIONS],
  "write-file": [
    (effect) => `${effect.validate === undefined ? "" : candidateValidation(effect.validate)}${writeFile(effect)}`,
    FILE_FUNCTIONS,
    STEP_FUNCTIONS,
  ],
  "make-directory": [makeDirectory, FILE_FUNCTIONS],
  "remove-file": [removeFile, FILE_FUNCTIONS],
  "remove-directory": [removeDirectory, FILE_FUNCTIONS],
  "set-account": [setAccount, ACCOUNT_FUNCTIONS],
  "remove-account": [removeAccount, ACCOUNT_FUNCTIONS],
  "load-config": [loadConfig, LOAD_FUNCTIONS],
  "change-packages": [changePackages, PACKAGE_FUNCTIONS],
  "reload-daemon": [reloadDaemon, UNIT_FUNCTIONS],
  "enable-unit": [enableUnit, UNIT_FUNCTIONS],
  "disable-unit": [disableUnit, UNIT_FUNCTIONS],
  "start-unit": [startUnit, UNIT_FUNCTIONS],
  "stop-unit": [stopUnit, UNIT_FUNCTIONS],
  "restart-unit": [restartUnit, UNIT_FUNCTIONS],
  "reload-unit": [reloadUnit, UNIT_FUNCTIONS],
  "note-pending": [notePending],
  "clear-pending": [clearPending],
  "validate-unit": [({ run }) => runValidation(run), STEP_FUNCTIONS],
  "check-config": [checkConfig],
  "run-command": [runCommand, STEP_FUNCTIONS],
  "patch-packages": [patchPackages, PACKAGE_FUNCTIONS, PATCH_FUNCTIONS],
  "run-step": [runStep, FOLDER_FUNCTIONS, STEP_FUNCTIONS],
  reboot: [reboot],
  "keep-backup": [keepBackup, UPGRADE_FUNCTIONS],
  "fetch-program": [fetchProgram, UPGRADE_FUNCTIONS, PROGRAM_FUNCTIONS],
  "stage-file": [stageFile, UPGRADE_FUNCTIONS],
  "stage-backup": [stageBackup, UPGRADE_FUNCTIONS],
  "check-program": [checkProgram, UPGRADE_FUNCTIONS, PROGRAM_FUNCTIONS],
  "stop-service": [stopService, UPGRADE_FUNCTIONS, UNIT_FUNCTIONS],
  "place-staged": [placeStaged, UPGRADE_FUNCTIONS],
  "drop-staged": [dropStaged, UPGRADE_FUNCTIONS],
  "watch-service": [watchService, UPGRADE_FUNCTIONS, UNIT_FUNCTIONS, WATCH_FUNCTIONS],
  "undo-start": [undoStart, UPGRADE_FUNCTIONS, UNIT_FUNCTIONS],
  "undo-files": [undoFiles, UPGRADE_FUNCTIONS],
  "undo-stop": [undoStop, UPGRADE_FUNCTIONS, UNIT_FUNCTIONS, WATCH_FUNCTIONS],
  "keep-container": [keepContainer, ...CONTAINERS, DEFINITION_FUNCTIONS],
  "fetch-image": [fetchImage, ...CONTAINERS],
  "make-container": [makeContainer, ...CONTAINERS, DEFINITION_FUNCTIONS],
  "stop-container": [stopContainer, ...CONTAINERS],
  "swap-container": [swapContainer, ...CONTAINERS],
  "start-container": [startContainer, ...CONTAINERS],
  "watch-container": [watchContainer, ...CONTAINERS],
  "drop-container": [dropContainer, ...CONTAINERS],
  "undo-container-start": [undoContainerStart, ...CONTAINERS],
  "undo-container-swap": [undoContainerSwap, ...CONTAINERS, DEFINITION_FUNCTIONS],
  "undo-container-stop": [undoContainerStop, ...CONTAINERS],
};

/** An effect as the lines of a function's body (block.ts); {@link effectFunctions} must stand before it. */
export function renderEffect(effect: NodeEffect): string {
  const [render] = EFFECTS[effect.do] as Row<NodeEffect["do"]>;
  return render(effect);
}

/** The shell functions that the bodies of these effects call, once each; kinds that do not occur are left out. */
export function effectFunctions(effects: readonly NodeEffect[]): string {
  const functions = effects.flatMap(({ do: kind }) => functionsOf(kind));
  return [...new Set([...functions, ...contentFunctions(effects)])].join("\n");
}

function functionsOf(kind: NodeEffect["do"]): readonly string[] {
  const [, ...functions] = EFFECTS[kind] as Row<NodeEffect["do"]>;
  return functions;
}
