import { plural } from "../../../kit/text.ts";
import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import { MAX_STALE_PROCESS_NAMES } from "../../../model/node/running-code.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { describeListAge, listAgeMs } from "../../../output/text/pending-updates.ts";
import { describeUnlistedUpdates, type NodeUpdates, type PackageUpdate } from "../../../shell/queries/updates.ts";
import { wrapAndIndent } from "../../rollouts/reconcile/progress.ts";
import { renderAnswers } from "./render-answers.ts";

/** Nodes with the same pending updates. `updates` is null for a node without apt or dnf. */
export interface UpdateAnswer {
  readonly answer: string;
  readonly nodes: readonly { readonly node: string; readonly updates: NodeUpdates | null }[];
}

/** Even a busy repository may have nothing new for a weekend. */
const TOLERATED_SOURCE_DAYS = 2;

/** Summarizes a node's updates in one line, such as `3 updates (1 security), reboot required`. */
export function summarizeUpdates(found: NodeUpdates | null): string {
  if (found === null) return "neither apt nor dnf";
  const { listsAt, needsReboot } = found;
  const updates = (found.updates ?? []).filter(({ isPhased }) => !isPhased);
  const security = updates.filter(({ isSecurity }) => isSecurity).length;
  const known = updates.length > 0 ? `${plural(updates.length, "update")} (${security} security)` : "no update";
  const pending = `${listsAt === null ? "updates unknown" : known}${needsReboot ? ", reboot required" : ""}`;
  return [pending, ...describeUnlistedUpdates(found, TOLERATED_SOURCE_DAYS)].join("; ");
}

/** Renders the result of `ask updates`: one block for each group, followed by the nodes that could not be read. */
export function renderUpdateAnswers(
  answers: readonly UpdateAnswer[],
  outcomes: readonly NodeOutcome[],
  now: string,
  paint: Paint,
): string {
  const blocks = answers.flatMap(({ answer, nodes }) => {
    const found = nodes.flatMap(({ updates }) => updates ?? []);
    const age = found.length === 0 ? "" : `; ${describeListAge(found.map(({ listsAt }) => listAgeMs(listsAt, now)))}`;
    const updates = found[0]?.updates ?? [];
    return [
      paint.bold(`${plural(nodes.length, "node")}: ${answer}${age}`),
      ...wrapAndIndent(nodes.map(({ node }) => node).join(", "), "  "),
      ...packageLines(
        "security",
        updates.filter(({ isSecurity }) => isSecurity),
      ).map(paint.yellow),
      ...packageLines(
        "other",
        updates.filter(({ isSecurity, isPhased }) => !isSecurity && !isPhased),
      ),
      ...packageLines(
        "phased",
        updates.filter(({ isPhased }) => isPhased),
      ),
      ...processLines("replaced files", found[0]?.running.stale),
      ...processLines("replaced modules", found[0]?.running.possiblyStale),
    ];
  });
  return [...blocks, renderAnswers({ answers: [], outcomes }, paint)].join("\n");
}

/** Lists the processes if the summary could not name all of them. */
function processLines(label: string, names: readonly string[] = []): readonly string[] {
  return names.length > MAX_STALE_PROCESS_NAMES ? wrapAndIndent(`${label}: ${names.join(", ")}`, "  ") : [];
}

function packageLines(label: string, updates: readonly PackageUpdate[]): readonly string[] {
  const text = updates.map(({ name, version }) => `${name}=${version}`).join(", ");
  return updates.length === 0 ? [] : wrapAndIndent(`${label}: ${text}`, "  ");
}
