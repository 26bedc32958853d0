import * as simulatedContainers from "../../simulation/upgrades/containers.ts";
import * as simulatedBinaries from "../../simulation/upgrades/programs.ts";
import { DEFINITION_FUNCTIONS } from "../functions/container-definition.ts";
import { CONTAINER_FUNCTIONS, REPLACE_FUNCTIONS } from "../functions/containers.ts";
import { COPY_FUNCTIONS } from "../functions/saved-copies.ts";
import { UNIT_FUNCTIONS } from "../functions/units.ts";
import { PROGRAM_FUNCTIONS, UPGRADE_FUNCTIONS } from "../functions/upgrades.ts";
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
} from "../parcels/containers.ts";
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
} from "../parcels/upgrades.ts";
import { WATCH_FUNCTIONS, watchService } from "../parcels/watch-service.ts";
import type { OperationDefinitions } from "./contract.ts";
import { undeclaredRollback } from "./contract.ts";

/** All of them go through the same states. */
const CONTAINERS = [UPGRADE_FUNCTIONS, CONTAINER_FUNCTIONS, REPLACE_FUNCTIONS, CONTAINER_WATCH_FUNCTIONS] as const;

export const UPGRADE_OPERATIONS = {
  "keep-backup": {
    shell: keepBackup,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.keepBackup,
    inverse: undeclaredRollback,
  },
  "fetch-program": {
    shell: fetchProgram,
    functions: [UPGRADE_FUNCTIONS, PROGRAM_FUNCTIONS],
    simulate: simulatedBinaries.fetchProgram,
    overwrites: ({ path, artifacts }) => ({ path, sums: artifacts.map(({ sha256 }) => sha256), saves: "edited" }),
    inverse: undeclaredRollback,
    runsProgram: true,
  },
  "stage-file": {
    shell: stageFile,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.stageFile,
    // The upgrade's backup has the content that was there first.
    overwrites: ({ path, content }) => ({ path, sums: [content.sha256], saves: "edited" }),
    inverse: undeclaredRollback,
  },
  "stage-backup": {
    shell: stageBackup,
    functions: [UPGRADE_FUNCTIONS, COPY_FUNCTIONS],
    simulate: simulatedBinaries.stageBackup,
    inverse: undeclaredRollback,
  },
  "check-program": {
    shell: checkProgram,
    functions: [UPGRADE_FUNCTIONS, PROGRAM_FUNCTIONS],
    simulate: () => null,
    inverse: undeclaredRollback,
    runsProgram: true,
  },
  "stop-service": {
    shell: stopService,
    functions: [UPGRADE_FUNCTIONS, UNIT_FUNCTIONS],
    simulate: simulatedBinaries.stopService,
    inverse: undeclaredRollback,
    runsProgram: true,
  },
  "place-staged": {
    shell: placeStaged,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.placeStaged,
    inverse: undeclaredRollback,
  },
  "drop-staged": {
    shell: dropStaged,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.dropStaged,
    inverse: undeclaredRollback,
  },
  "watch-service": {
    shell: watchService,
    functions: [UPGRADE_FUNCTIONS, UNIT_FUNCTIONS, WATCH_FUNCTIONS],
    simulate: simulatedBinaries.watchService,
    inverse: undeclaredRollback,
  },
  "undo-start": {
    shell: undoStart,
    functions: [UPGRADE_FUNCTIONS, UNIT_FUNCTIONS],
    simulate: simulatedBinaries.undoStart,
    inverse: undeclaredRollback,
  },
  "undo-files": {
    shell: undoFiles,
    functions: [UPGRADE_FUNCTIONS],
    simulate: simulatedBinaries.undoFiles,
    inverse: undeclaredRollback,
  },
  "undo-stop": {
    shell: undoStop,
    functions: [UPGRADE_FUNCTIONS, UNIT_FUNCTIONS, WATCH_FUNCTIONS],
    simulate: simulatedBinaries.undoStop,
    inverse: undeclaredRollback,
  },
  "keep-container": {
    shell: keepContainer,
    functions: [...CONTAINERS, DEFINITION_FUNCTIONS],
    simulate: simulatedContainers.keepContainer,
    inverse: undeclaredRollback,
  },
  "fetch-image": {
    shell: fetchImage,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.fetchImage,
    inverse: undeclaredRollback,
    runsProgram: true,
  },
  "make-container": {
    shell: makeContainer,
    functions: [...CONTAINERS, DEFINITION_FUNCTIONS],
    simulate: simulatedContainers.makeContainer,
    inverse: undeclaredRollback,
  },
  "stop-container": {
    shell: stopContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.stopContainer,
    inverse: undeclaredRollback,
    runsProgram: true,
  },
  "swap-container": {
    shell: swapContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.swapContainer,
    inverse: undeclaredRollback,
  },
  "start-container": {
    shell: startContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.startContainer,
    inverse: undeclaredRollback,
  },
  "watch-container": {
    shell: watchContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.watchContainer,
    inverse: undeclaredRollback,
  },
  "drop-container": {
    shell: dropContainer,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.dropContainer,
    inverse: undeclaredRollback,
  },
  "undo-container-start": {
    shell: undoContainerStart,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.undoContainerStart,
    inverse: undeclaredRollback,
  },
  "undo-container-swap": {
    shell: undoContainerSwap,
    functions: [...CONTAINERS, DEFINITION_FUNCTIONS],
    simulate: simulatedContainers.undoContainerSwap,
    inverse: undeclaredRollback,
  },
  "undo-container-stop": {
    shell: undoContainerStop,
    functions: [...CONTAINERS],
    simulate: simulatedContainers.undoContainerStop,
    inverse: undeclaredRollback,
  },
} satisfies Partial<OperationDefinitions>;
