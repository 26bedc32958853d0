import type { NodeEffect, Step } from "../../model/node/node-effect.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Overwrite } from "../../model/node/saved-copy.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import type { MemoryNode, OperationResult } from "../../simulation/memory-node.ts";
import { contentFunctions } from "../functions/write-file.ts";
import { ACCESS_CONFIG_OPERATIONS } from "./access-config.ts";
import { ACCOUNT_OPERATIONS } from "./accounts.ts";
import { COMMAND_OPERATIONS } from "./commands.ts";
import type { Inverse, Operation, Operations } from "./contract.ts";
import { FILE_OPERATIONS } from "./files.ts";
import { PACKAGE_OPERATIONS } from "./packages.ts";
import { UNIT_OPERATIONS } from "./units.ts";
import { UPGRADE_OPERATIONS } from "./upgrades.ts";

/** The operations that several resource types, parcels or commands share. */
const SHARED: Operations = {
  ...FILE_OPERATIONS,
  ...ACCOUNT_OPERATIONS,
  ...PACKAGE_OPERATIONS,
  ...UNIT_OPERATIONS,
  ...ACCESS_CONFIG_OPERATIONS,
  ...COMMAND_OPERATIONS,
  ...UPGRADE_OPERATIONS,
};

function operationOf(effect: NodeEffect): Operation<object> {
  return (effect.do === "own" ? effect.operation() : SHARED[effect.do]) as Operation<object>;
}

function inputOf(effect: NodeEffect): object {
  return effect.do === "own" ? effect.input : effect;
}

/** The body of a shell function. {@link operationFunctions} must come before it. */
export function renderOperation(effect: NodeEffect): string {
  return operationOf(effect).shell(inputOf(effect));
}

/** The shell functions that these operations call, once each. */
export function operationFunctions(effects: readonly NodeEffect[]): string {
  const functions = effects.flatMap((effect) => operationOf(effect).functions ?? []);
  return [...new Set([...functions, ...contentFunctions(effects)])].join("\n");
}

/** Applies an operation to a simulated node. */
export function perform(node: MemoryNode, effect: NodeEffect): OperationResult {
  node.nowMs += 1;
  const result = operationOf(effect).simulate(node, inputOf(effect));
  if (result === null) node.journal?.push({ atMs: node.nowMs, effect });
  return result;
}

export function inverse(effect: NodeEffect, facts: NodeFacts): Inverse {
  return operationOf(effect).inverse(inputOf(effect), facts);
}

export function writtenPaths(effect: NodeEffect): readonly string[] {
  return operationOf(effect).writes?.(inputOf(effect)) ?? [];
}

/** The files whose content these steps replace or remove, apart from rollcall's own state. */
export function overwritesOf(steps: readonly Step[]): readonly Overwrite[] {
  return steps
    .flatMap(({ effects }) => effects.flatMap((effect) => operationOf(effect).overwrites?.(inputOf(effect)) ?? []))
    .filter(({ path }) => !path.startsWith(`${STATE_DIRECTORY}/`));
}

export function runsProgram(effect: NodeEffect): boolean {
  return operationOf(effect).runsProgram === true;
}

export function mayStartServices(effect: NodeEffect): boolean {
  return operationOf(effect).mayStartServices === true;
}
