import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { withoutExposed } from "../../../engine/node/content-diffs.ts";
import { cached } from "../../../kit/cached.ts";
import type { PlannedContent, PlannedItem } from "../../../model/document/plan-document.ts";
import type { FileContent } from "../../../model/file-content.ts";
import { MAX_TEXT_BYTES } from "../../../model/node/node-query.ts";
import { parseUnit, unitId } from "../../../model/unit.ts";
import { compareContents } from "../../../plan/drift/content-comparison.ts";
import { type UpgradeParcel, upgradesByProfile } from "../../../units/earlier-upgrades.ts";
import { firstContent, upgradeSpecOf } from "../../../units/upgrade-parcel.ts";
import { validMarkers } from "./known-state.ts";
import type { NodePrediction, PredictionInput } from "./prediction.ts";

const PREFIX = "upgrade_config:";

/**
 * Compares each config of an upgrade with its last declared text on that node: that of the upgrade before it, or else
 * of the role that created it. A simulated node has only the newest upgrade, and so does not know that text.
 */
export function withConfigDiffs(
  prediction: NodePrediction,
  name: string,
  { head, observedState }: PredictionInput,
): NodePrediction {
  const { state } = head;
  const node = head.nodes.get(name);
  if (node === undefined || node.profiles.length === 0) return prediction;

  const markers = validMarkers(name, observedState);
  const isApplied = ({ id }: UpgradeParcel): boolean => markers.get(unitId("parcel", id))?.result === "converged";
  const isPlanned = ({ id, change }: UpgradeParcel): boolean =>
    prediction.get(unitId("parcel", id))?.some(({ params }) => params.to === change.version) === true;

  const withDiffs = (unit: string, items: readonly PlannedItem[]): readonly PlannedItem[] => {
    const upgrades = node.profiles.map((profile) => upgradesByProfile(state).get(profile) ?? []);
    const history = upgrades.find((all) => all.some(({ id }) => id === parseUnit(unit)?.name)) ?? [];
    const place = history.findIndex(({ id }) => unitId("parcel", id) === unit);
    const own = history[place];
    // A repair restores the text that the node already had.
    if (own === undefined || isApplied(own)) return items;

    const earlier = history.slice(0, place).filter((upgrade) => isApplied(upgrade) || isPlanned(upgrade));
    return items.map((item) => {
      const path = item.resource.slice(PREFIX.length);
      const after = item.resource.startsWith(PREFIX) ? configOf(own, path, node, state) : undefined;
      if (after === undefined) return item;

      const texts = earlier.flatMap((upgrade) => configOf(upgrade, path, node, state) ?? []);
      const before = texts.at(-1) ?? firstContent(path, node, state)[0]?.content;
      return { ...item, content: diffOf(path, before, after, state) ?? item.content };
    });
  };
  return new Map([...prediction].map(([unit, items]) => [unit, withDiffs(unit, items)]));
}

function configOf(parcel: UpgradeParcel, path: string, node: Node, state: DesiredState): FileContent | undefined {
  const profile = state.profiles.get(parcel.change.profile);
  const { configs = [] } = profile === undefined ? {} : upgradeSpecOf(parcel, parcel.change, profile, node, state);
  return configs.find((config) => config.path === path)?.content;
}

const diffs = new WeakMap<DesiredState, Map<string, PlannedContent>>();

/** Returns null for a file that is too large to compare. Most nodes have the same texts, which are compared once. */
function diffOf(
  path: string,
  before: FileContent | undefined,
  after: FileContent,
  state: DesiredState,
): PlannedContent | null {
  if (Math.max(before?.size ?? 0, after.size) > MAX_TEXT_BYTES || before?.sha256 === after.sha256) return null;

  const known = cached(diffs, state, () => new Map<string, PlannedContent>());
  return cached(known, `${path} ${before?.sha256} ${after.sha256}`, () => {
    const hidden = before === undefined ? "git has no earlier text of it" : null;
    const sides = { path, onNode: before?.bytes() ?? null, declared: after.bytes(), hidden };
    const compared = compareContents(sides, { before: "last declared", after: "this change", isSimulated: true });
    return withoutExposed(compared, state.exposedSecrets);
  });
}
