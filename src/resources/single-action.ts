import type { NodeOperation } from "../model/node/node-operation.ts";
import type { Action } from "./contract.ts";

/**
 * Wraps operations as a resource's only action, with the default timeout and a rollback derived from the node's
 * previous state.
 */
export function singleAction(name: string, operations: readonly NodeOperation[]): readonly Action[] {
  return [{ name, operations, timeoutMs: null, undo: null }];
}
