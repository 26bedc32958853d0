import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type Probe, type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { refSchema, sourceKind, sourceSchema } from "../../model/vendor-source.ts";
import script from "./checkout-origin.sh";

/** A git checkout on a node. */
export interface CheckoutOrigin {
  readonly path: string;
  readonly url: string;
  readonly commit: string;
  /** Null if no branch is checked out. */
  readonly branch: string | null;
}

const PROBE: Probe = { name: "checkout", script };

export function checkoutQuery(path: string): ProbeQuery {
  return { probe: PROBE, key: path };
}

/** Returns null unless the directory is the root of a checkout that `vendor` could fetch from another machine. */
export function parseCheckout(path: string, facts: Pick<NodeFacts, "probes">): CheckoutOrigin | null {
  const lines = probeAnswerLines(checkoutQuery(path), facts);
  const read = (key: string): string | undefined =>
    lines.find((line) => line.startsWith(`${key} `))?.slice(key.length + 1);

  // `vendor` fetches only over protocols that authenticate the server, and the user knows that address.
  const isInsecure = /^(git|http):\/\//.test(read("url") ?? "");
  const url = isInsecure ? "HTTPS_OR_SSH_URL" : sourceSchema.safeParse(read("url")).data;
  const commit = refSchema.safeParse(read("commit")).data;
  if (url === undefined || commit === undefined || (!isInsecure && sourceKind(url) === "local")) return null;
  return { path, url, commit, branch: refSchema.safeParse(read("branch")).data ?? null };
}
