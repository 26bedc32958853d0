import type { Node } from "../../../desired/desired-state.ts";
import { nodeWork } from "../../../engine/node/node-work.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { isOpenOutcome } from "../../../model/node/node-outcome.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import { refuseCopiedFleet } from "../../../workspace/copied-fleet.ts";
import { loadMainRun, type MainRun, type MainRunPorts, runOnMain } from "../../rollouts/main-run.ts";
import { extractionJson } from "../data-json.ts";
import type { RestoreOptions } from "../restore/restore.ts";
import { RestoreRefusal } from "../restore/restore-order.ts";
import { LATEST } from "./choose-snapshot.ts";
import { resolveDataSubject } from "./data-subject.ts";
import { type ExtractOrder, extractSnapshots } from "./extract-snapshots.ts";
import { renderExtraction } from "./render-extraction.ts";
import { checkSnapshotOption } from "./snapshot-option.ts";

interface ExtractOptions extends Pick<RestoreOptions, "unit" | "node" | "snapshot" | "dryRun" | "actor" | "holder"> {
  readonly into: string | null;
  readonly path: string | null;
}

/** The node has the secrets of its repository, and nothing is compared. */
const NO_SECRETS = { valueOf: () => null, hash: () => "" };

const NO_PLAIN_PATH = /\p{Cc}|\/\/|(^|\/)\.\.(\/|$)|\/\.(\/|$)/u;

/** Runs `rollcall restore --into`. It takes the fleet lock, as all steps on a node do, but records nothing. */
export async function runExtract(ports: MainRunPorts, options: ExtractOptions): Promise<CommandResult> {
  const order = parseOrder(options, ports.clock.now());
  if ("code" in order) return refused(order, EXIT.usage);

  const main = await loadMainRun(ports);
  if ("exitCode" in main) return main;

  const copied = await refuseCopiedFleet(main.merged.state.fleet, ports.repository);
  if (copied !== null) return refused(copied, EXIT.refused);

  const holder = options.dryRun ? null : `${options.holder}, restore`;
  return runOnMain(ports, main, { actor: options.actor, holder }, (opened) => runOpened(order, options.node, opened));
}

function parseOrder(options: ExtractOptions, now: Date): ExtractOrder | Refusal {
  const usage = (message: string, hint: string): Refusal => ({ code: "usage", message, hint });
  const { unit, dryRun } = options;
  if (options.into === null) return usage("--path needs --into", "add --into DIRECTORY, and copy the files from there");
  if (unit === null) return usage("--into needs a role", "write role:NAME before the node");

  const into = options.into.replace(/\/+$/, "");
  if (!into.startsWith("/") || NO_PLAIN_PATH.test(into))
    return usage("--into takes an absolute path on the node, without . or ..", "write --into /var/tmp/restored");

  const path = options.path?.replace(/\/+$/, "") ?? null;
  if (path !== null && (path === "" || NO_PLAIN_PATH.test(path)))
    return usage("--path takes one file or directory, without ..", "write it as in ./uploads/2026 or VOLUME/FILE");

  const snapshot = options.snapshot ?? LATEST;
  return checkSnapshotOption(snapshot, now) ?? { unit, snapshot, into, path, dryRun };
}

async function runOpened(
  order: ExtractOrder,
  name: string,
  { merged: { state }, run }: MainRun,
): Promise<CommandResult> {
  const subject = resolveDataSubject(state, order.unit, [name]);
  if ("code" in subject) return refused(subject, EXIT.refused);

  const node = subject.nodes[0] as Node;
  try {
    const data = await extractSnapshots(order, nodeWork(state, node, null, NO_SECRETS), run);
    const view = { node: node.name, into: order.into, path: order.path, isDryRun: order.dryRun, data };
    return { exitCode: EXIT.ok, document: extractionJson(view), text: (paint) => renderExtraction(view, paint) };
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    const ownHint = error instanceof RestoreRefusal ? error.advice : error.hint;
    const hint = isOpenOutcome(error.code) ? `the node may go on; ${order.into} appears once it is complete` : ownHint;
    return refused({ code: error.code, message: error.message, hint }, EXIT.refused);
  }
}
