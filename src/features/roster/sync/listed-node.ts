import type { Node } from "../../../desired/desired-state.ts";
import type { PublicKey } from "../../../kit/ssh/public-key.ts";

/** The keys of a node's file that a list can set. */
export const LISTED_KEYS = ["class", "address", "port", "user", "become", "jump"] as const;

export type ListedKeys = { readonly [Key in (typeof LISTED_KEYS)[number]]?: string | undefined };

/** A node in the input of `node sync`. What the input leaves out stays as the node's file has it. */
export interface ListedNode {
  readonly name: string;
  readonly keys: ListedKeys & { readonly address: string };
  /** The class of a new node if `keys` has none. */
  readonly defaultClass: string;
  /** All labels of the node. */
  readonly labels: ReadonlyMap<string, string> | null;
  readonly hostKeys: readonly PublicKey[];
}

/** A node of the input, with the node of the roster that it describes. */
export interface MatchedNode {
  readonly name: string;
  readonly listed: ListedNode;
  readonly before: Node | undefined;
  readonly port: number;
  /** Its name in known_hosts after the edit. */
  readonly host: string;
}
