import type { NodeOperation } from "../model/node/node-operation.ts";
import type { Action } from "./contract.ts";

/** Of a type that does all that a verb asks for in one go, and that the node's earlier state takes back. */
export function singleAction(name: string, operations: readonly NodeOperation[]): readonly Action[] {
  return [{ name, operations, timeoutMs: null, undo: null }];
}
