import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step } from "../../model/node/node-operation.ts";
import type { Reload } from "../../model/node/reloads.ts";
import type { Overwrite } from "../../model/node/saved-copy.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import type { MemoryNode, OperationResult } from "../../simulation/memory-node.ts";
import { renderFileContentFunctions } from "../functions/write-file.ts";
import { ACCESS_CONFIG_OPERATIONS } from "./access-config.ts";
import { ACCOUNT_OPERATIONS } from "./accounts.ts";
import { COMMAND_OPERATIONS } from "./commands.ts";
import type { OperationDefinition, OperationDefinitions, OperationRollback } from "./contract.ts";
import { FILE_OPERATIONS } from "./files.ts";
import { PACKAGE_OPERATIONS } from "./packages.ts";
import { UNIT_OPERATIONS } from "./units.ts";
import { UPGRADE_OPERATIONS } from "./upgrades.ts";

export { forgetUnit } from "./units.ts";

/** The operations that several resource types, parcels or commands share. */
export const SHARED_OPERATIONS: OperationDefinitions = {
  ...FILE_OPERATIONS,
  ...ACCOUNT_OPERATIONS,
  ...PACKAGE_OPERATIONS,
  ...UNIT_OPERATIONS,
  ...ACCESS_CONFIG_OPERATIONS,
  ...COMMAND_OPERATIONS,
  ...UPGRADE_OPERATIONS,
};

function operationOf(operation: NodeOperation): OperationDefinition<object> {
  return (
    operation.do === "own" ? operation.operation() : SHARED_OPERATIONS[operation.do]
  ) as OperationDefinition<object>;
}

function inputOf(operation: NodeOperation): object {
  return operation.do === "own" ? operation.input : operation;
}

/** Renders an operation as the body of a shell function. The script must first define {@link operationFunctions}. */
export function renderOperation(operation: NodeOperation): string {
  return operationOf(operation).shell(inputOf(operation));
}

/** Returns the definitions of the shell functions that these operations call, without duplicates. */
export function operationFunctions(operations: readonly NodeOperation[]): string {
  const functions = operations.flatMap((operation) => operationOf(operation).functions ?? []);
  return [...new Set([...functions, ...renderFileContentFunctions(operations)])].join("\n");
}

/** Applies an operation to a simulated node. */
export function simulateOperation(node: MemoryNode, operation: NodeOperation): OperationResult {
  node.nowMs += 1;
  const result = operationOf(operation).simulate(node, inputOf(operation));
  if (result === null) node.journal?.push({ atMs: node.nowMs, operation });
  return result;
}

export function isOperationNotNeeded(node: MemoryNode, operation: NodeOperation): boolean {
  return operationOf(operation).isNotNeeded?.(node, inputOf(operation)) === true;
}

export function rollbackOfOperation(operation: NodeOperation, facts: NodeFacts): OperationRollback {
  return operationOf(operation).inverse(inputOf(operation), facts);
}

export function writtenPaths(operation: NodeOperation): readonly string[] {
  return operationOf(operation).writes?.(inputOf(operation)) ?? [];
}

/** Returns the files whose content these steps replace or remove, except rollcall's own state. */
export function overwritesOf(steps: readonly Step[]): readonly Overwrite[] {
  return steps
    .flatMap(({ operations }) =>
      operations.flatMap((operation) => operationOf(operation).overwrites?.(inputOf(operation)) ?? []),
    )
    .filter(({ path }) => !path.startsWith(`${STATE_DIRECTORY}/`));
}

export function flushOf(operation: NodeOperation): "itself" | "after" | "at-end" | "after-package-scripts" {
  return operationOf(operation).flush ?? "after";
}

export function runsProgram(operation: NodeOperation): boolean {
  return operationOf(operation).runsProgram === true;
}

export function mayStartServices(operation: NodeOperation): boolean {
  return operationOf(operation).mayStartServices === true;
}

export function runsKeptValidations(operation: NodeOperation): boolean {
  return operationOf(operation).runsKeptValidations === true;
}

/** Returns the reloads of an operation, or null if it may start a service. */
export function reloadsOf(operation: NodeOperation, facts: NodeFacts): readonly Reload[] | null {
  return mayStartServices(operation) ? (operationOf(operation).onlyReloads?.(inputOf(operation), facts) ?? null) : [];
}
