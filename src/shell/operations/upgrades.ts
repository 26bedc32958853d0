import * as simulatedContainers from "../../simulation/upgrades/containers.ts";
import * as simulatedBinaries from "../../simulation/upgrades/programs.ts";
import { CONTAINER_DEFINITION_FUNCTIONS } from "../functions/container-definition.ts";
import { CONTAINER_FUNCTIONS, CONTAINER_REPLACE_FUNCTIONS } from "../functions/containers.ts";
import { COPY_FUNCTIONS } from "../functions/saved-copies.ts";
import { UNIT_FUNCTIONS } from "../functions/units.ts";
import { PROGRAM_FUNCTIONS, UPGRADE_FUNCTIONS } from "../functions/upgrades.ts";
import {
  CONTAINER_WATCH_FUNCTIONS,
  renderDropContainer,
  renderFetchImage,
  renderKeepContainer,
  renderMakeContainer,
  renderStartContainer,
  renderStopContainer,
  renderSwapContainer,
  renderUndoContainerStart,
  renderUndoContainerStop,
  renderUndoContainerSwap,
  renderWatchContainer,
} from "../parcels/containers.ts";
import {
  renderCheckProgram,
  renderDropStaged,
  renderFetchProgram,
  renderKeepBackup,
  renderPlaceStaged,
  renderStageBackup,
  renderStageFile,
  renderStopService,
  renderUndoFiles,
  renderUndoStart,
  renderUndoStop,
} from "../parcels/upgrades.ts";
import { renderWatchService, WATCH_FUNCTIONS } from "../parcels/watch-service.ts";
import type { OperationDefinitions } from "./contract.ts";
import { undeclaredRollback } from "./contract.ts";

/** The shell functions that every container operation needs. */
const CONTAINERS = [
  UPGRADE_FUNCTIONS,
  CONTAINER_FUNCTIONS,
  CONTAINER_REPLACE_FUNCTIONS,
  CONTAINER_WATCH_FUNCTIONS,
] as const;

export const UPGRADE_OPERATIONS = {
  "keep-backup": {
    shell: renderKeepBackup,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.keepBackup,
    inverse: undeclaredRollback,
  },
  "fetch-program": {
    shell: renderFetchProgram,
    functions: [UPGRADE_FUNCTIONS, PROGRAM_FUNCTIONS],
    simulate: simulatedBinaries.fetchProgram,
    overwrites: ({ path, artifacts }) => ({ path, sums: artifacts.map(({ sha256 }) => sha256), saves: "edited" }),
    inverse: undeclaredRollback,
    runsProgram: true,
  },
  "stage-file": {
    shell: renderStageFile,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.stageFile,
    // Only edits are saved separately, because the upgrade's backup has the original content.
    overwrites: ({ path, content }) => ({ path, sums: [content.sha256], saves: "edited" }),
    inverse: undeclaredRollback,
  },
  "stage-backup": {
    shell: renderStageBackup,
    functions: [UPGRADE_FUNCTIONS, COPY_FUNCTIONS],
    simulate: simulatedBinaries.stageBackup,
    inverse: undeclaredRollback,
  },
  "check-program": {
    shell: renderCheckProgram,
    functions: [UPGRADE_FUNCTIONS, PROGRAM_FUNCTIONS],
    simulate: () => null,
    inverse: undeclaredRollback,
    runsProgram: true,
  },
  "stop-service": {
    shell: renderStopService,
    functions: [UPGRADE_FUNCTIONS, UNIT_FUNCTIONS],
    simulate: simulatedBinaries.stopService,
    inverse: undeclaredRollback,
    runsProgram: true,
    flush: "at-end",
  },
  "place-staged": {
    shell: renderPlaceStaged,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.placeStaged,
    inverse: undeclaredRollback,
    flush: "at-end",
  },
  "drop-staged": {
    shell: renderDropStaged,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.dropStaged,
    inverse: undeclaredRollback,
  },
  "watch-service": {
    shell: renderWatchService,
    functions: [UPGRADE_FUNCTIONS, UNIT_FUNCTIONS, WATCH_FUNCTIONS],
    simulate: simulatedBinaries.watchService,
    inverse: undeclaredRollback,
  },
  "undo-start": {
    shell: renderUndoStart,
    functions: [UPGRADE_FUNCTIONS, UNIT_FUNCTIONS],
    simulate: simulatedBinaries.undoStart,
    inverse: undeclaredRollback,
  },
  "undo-files": {
    shell: renderUndoFiles,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.undoFiles,
    inverse: undeclaredRollback,
  },
  "undo-stop": {
    shell: renderUndoStop,
    functions: [UPGRADE_FUNCTIONS, UNIT_FUNCTIONS, WATCH_FUNCTIONS],
    simulate: simulatedBinaries.undoStop,
    inverse: undeclaredRollback,
  },
  "keep-container": {
    shell: renderKeepContainer,
    functions: [...CONTAINERS, CONTAINER_DEFINITION_FUNCTIONS],
    simulate: simulatedContainers.keepContainer,
    inverse: undeclaredRollback,
  },
  "fetch-image": {
    shell: renderFetchImage,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.fetchImage,
    inverse: undeclaredRollback,
    runsProgram: true,
  },
  "make-container": {
    shell: renderMakeContainer,
    functions: [...CONTAINERS, CONTAINER_DEFINITION_FUNCTIONS],
    simulate: simulatedContainers.makeContainer,
    inverse: undeclaredRollback,
  },
  "stop-container": {
    shell: renderStopContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.stopContainer,
    inverse: undeclaredRollback,
    runsProgram: true,
    flush: "at-end",
  },
  "swap-container": {
    shell: renderSwapContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.swapContainer,
    inverse: undeclaredRollback,
    flush: "at-end",
  },
  "start-container": {
    shell: renderStartContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.startContainer,
    inverse: undeclaredRollback,
    flush: "at-end",
  },
  "watch-container": {
    shell: renderWatchContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.watchContainer,
    inverse: undeclaredRollback,
  },
  "drop-container": {
    shell: renderDropContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.dropContainer,
    inverse: undeclaredRollback,
  },
  "undo-container-start": {
    shell: renderUndoContainerStart,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.undoContainerStart,
    inverse: undeclaredRollback,
  },
  "undo-container-swap": {
    shell: renderUndoContainerSwap,
    functions: [...CONTAINERS, CONTAINER_DEFINITION_FUNCTIONS],
    simulate: simulatedContainers.undoContainerSwap,
    inverse: undeclaredRollback,
  },
  "undo-container-stop": {
    shell: renderUndoContainerStop,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.undoContainerStop,
    inverse: undeclaredRollback,
  },
} satisfies Partial<OperationDefinitions>;
