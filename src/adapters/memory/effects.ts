import type { NodeEffect } from "../../model/node/node-effect.ts";
import { unitKey } from "../../model/node/node-question.ts";
import { STATE_FOLDER } from "../../shell/state-folder.ts";
import { removeAccount, setAccount } from "./accounts.ts";
import { makeDirectory, putFile, removeDirectory, removeFile, writeFile } from "./files/file-effects.ts";
import type { EffectOf, EffectResult, MemoryNode } from "./memory-node.ts";
import { changePackages, installPackage, removePackage } from "./packages/packages.ts";
import {
  disableUnit,
  enableUnit,
  reloadDaemon,
  reloadUnit,
  restartUnit,
  startUnit,
  stopUnit,
} from "./units/unit-effects.ts";
import {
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
} from "./upgrades/containers.ts";
import {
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
  watchService,
} from "./upgrades/programs.ts";

type Interpreters = { readonly [Do in NodeEffect["do"]]: (node: MemoryNode, effect: EffectOf<Do>) => EffectResult };

/** Does to a node what `src/shell/effects` does to a real one: same results, same failures. */
export function perform(node: MemoryNode, effect: NodeEffect): EffectResult {
  const interpret = INTERPRETERS[effect.do] as (node: MemoryNode, effect: NodeEffect) => EffectResult;
  node.nowMs += 1;
  const result = interpret(node, effect);
  if (result === null) node.journal?.push({ atMs: node.nowMs, effect });
  return result;
}

/** Starts a program that may run for long: the step's time-out is for these. */
export function runsProgram(effect: NodeEffect): boolean {
  return PROGRAMS.has(effect.do);
}

const INTERPRETERS: Interpreters = {
  "install-package": installPackage,
  "remove-package": (node, { name }) => removePackage(node, name),
  "write-file": (node, effect) => validate(node, effect.validate) ?? writeFile(node, effect),
  "validate-unit": (node, { run }) => validate(node, run),
  "make-directory": makeDirectory,
  "remove-file": (node, { path }) => removeFile(node, path),
  "remove-directory": (node, { path }) => removeDirectory(node, path),
  "set-account": setAccount,
  "load-config": () => null,
  "change-packages": changePackages,
  "remove-account": removeAccount,
  "reload-daemon": (node, { user }) => reloadDaemon(node, user),
  "enable-unit": (node, { unit, anew }) => enableUnit(node, unit, anew),
  "disable-unit": (node, { unit }) => disableUnit(node, unit),
  "start-unit": (node, { unit }) => startUnit(node, unit),
  "stop-unit": (node, { unit }) => stopUnit(node, unit),
  "restart-unit": (node, { unit }) => restartUnit(node, unit),
  "reload-unit": (node, { unit }) => reloadUnit(node, unit),
  "note-pending": (node, { unit, how, because }) => {
    node.pending.set(unitKey(unit), { how, because });
    return null;
  },
  "clear-pending": (node, { unit }) => {
    node.pending.delete(unitKey(unit));
    return null;
  },
  // As with a command line, what it finds is data of the node.
  "check-config": (node, { program }) =>
    runCommand(node, { do: "run-command", run: `check ${program}`, creates: null }),
  "run-command": runCommand,
  "run-step": runStep,
  // Which updates exist is known only on the real node.
  "patch-packages": (node, { receipt }) => {
    putFile(node, `${STATE_FOLDER}/${receipt}/done`, "simulated\n");
    return null;
  },
  reboot: (node) => {
    node.boots += 1;
    node.lastEndMs = node.nowMs;
    node.rebootRequired = false;
    return null;
  },
  "keep-backup": keepBackup,
  "fetch-program": fetchProgram,
  "stage-file": stageFile,
  "stage-backup": stageBackup,
  // Whether a program starts is told by the service.
  "check-program": () => null,
  "place-staged": placeStaged,
  "drop-staged": dropStaged,
  "stop-service": stopService,
  "watch-service": watchService,
  "undo-start": undoStart,
  "undo-files": undoFiles,
  "undo-stop": undoStop,
  "keep-container": keepContainer,
  "fetch-image": fetchImage,
  "make-container": makeContainer,
  "stop-container": stopContainer,
  "swap-container": swapContainer,
  "start-container": startContainer,
  "watch-container": watchContainer,
  "drop-container": dropContainer,
  "undo-container-start": undoContainerStart,
  "undo-container-swap": undoContainerSwap,
  "undo-container-stop": undoContainerStop,
};

const PROGRAMS = new Set<NodeEffect["do"]>([
  "install-package",
  "remove-package",
  "change-packages",
  "reload-daemon",
  "enable-unit",
  "disable-unit",
  "start-unit",
  "stop-unit",
  "restart-unit",
  "reload-unit",
  "check-config",
  "validate-unit",
  "run-command",
  "run-step",
  "fetch-program",
  "check-program",
  "stop-service",
  "fetch-image",
  "stop-container",
]);

/** Nor is a step: unless data of the node says otherwise, it works, and its check passes from then on. */
function runStep(node: MemoryNode, { step, check, passes }: EffectOf<"run-step">): EffectResult {
  const { exitCode, output, isIdle } = node.commands.get(step.run) ?? { exitCode: 0, output: "" };
  if (exitCode !== 0) return { code: "command-failed", detail: output === "" ? `exit status ${exitCode}` : output };
  if (isIdle === true) return null;
  if (passes) node.passing.add(check);
  else node.passing.delete(check);
  return null;
}

function validate(node: MemoryNode, run: string | undefined): EffectResult {
  const result = run === undefined ? undefined : node.commands.get(run);
  return result === undefined || result.exitCode === 0 ? null : { code: "config-refused", detail: result.output };
}

/** A line is not run here: its outcome is data of the node, and what it creates is an empty file. */
function runCommand(node: MemoryNode, { run, creates }: EffectOf<"run-command">): EffectResult {
  if (creates !== null && node.files.get(creates) !== undefined) return null;
  const { exitCode, output } = node.commands.get(run) ?? { exitCode: 0, output: "" };
  if (exitCode !== 0) return { code: "command-failed", detail: output === "" ? `exit status ${exitCode}` : output };
  if (creates !== null) putFile(node, creates, "");
  return null;
}
