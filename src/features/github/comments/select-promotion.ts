import { MergeHistory } from "../../../engine/releases/merge-history.ts";
import type { CarriedChange } from "../../plans/overview/other-changes.ts";
import { PromotionScopes } from "../../rollouts/signals/promotion-scope.ts";
import type { RolloutView } from "../../rollouts/status/rollout-view.ts";
import type { CiCommentPorts, CommentEvent } from "./comment-event.ts";
import { type CommentOutcome, refusedOutcome } from "./comment-outcome.ts";
import { type CommentScope, describeReplacements } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { carriedParagraph, describeForeignRelease, describeUnready, promotionCommands } from "./promotion-view.ts";

/** The units that a `/rollcall promote` releases. */
export interface SelectedPromotion {
  readonly units: readonly string[];
  /** The other changes that they include, unless the command has named that choice itself. */
  readonly carried: readonly CarriedChange[];
}

/**
 * Selects the units of a promotion. It is refused if it would release a part of another pull request, or a later one,
 * until its author chooses between `--all` and `--partial`.
 */
export async function selectPromotion(
  ports: CiCommentPorts,
  { forge, number }: CommentEvent,
  { units: named, extent, reason }: CommandOfKind<"signal">,
  { main, state, observedState, plans }: RolloutView,
  scope: CommentScope | null,
): Promise<SelectedPromotion | CommentOutcome> {
  const given = named.length > 0 ? named : (scope?.units ?? []);
  const current = given.filter((unit) => scope?.replaced.has(unit) !== true);
  if (main === null || state === null || plans === null) return { units: current, carried: [] };

  const scopes = new PromotionScopes(
    ports,
    new MergeHistory({ ...ports, forge }, main),
    { ...main, state, observedState },
    plans,
  );

  const idOf = (unit: string): string => unit.replace(/@.*/, "");
  // The signal refuses a misspelled name, which advice must not repeat.
  const unknown = named.filter((name) => !plans.some(({ unit }) => unit.id === idOf(name)));
  if (unknown.length > 0) return { units: unknown, carried: [] };

  const foreign = named.length === 0 && scope?.merge ? await scopes.foreignReleases(given, scope.merge) : [];
  const isOwn = (unit: string): boolean => !foreign.some((change) => change.unit === unit);
  const promotion = await scopes.of(given.filter(isOwn).map(idOf), scope?.merge ? { ...scope.merge, number } : null);
  const { carried, choices } = promotion;

  if (foreign.length > 0 && promotion.asked.units.length === 0) {
    const message = "new nodes get what their stage runs, and need no promotion";
    const refusal = refusedOutcome({ code: "shared-units", message, hint: "promote the pull request that waits" });
    return {
      ...refusal,
      headline: `Nothing was promoted: ${message}.`,
      output: null,
      after: foreign.map(describeForeignRelease),
    };
  }

  const isNow = (unit: string): boolean => named.length > 0 || !promotion.asked.later.includes(unit);
  if (choices === null) return { units: current.filter(isOwn).filter(isNow), carried };
  if (extent !== undefined && choices[extent].units.length > 0) {
    const chosen = choices[extent].units.filter((unit) => !named.some((name) => idOf(name) === unit));
    return { units: [...named, ...chosen], carried: [] };
  }

  const commands = promotionCommands(promotion, reason !== null, named);
  const refusal = refusedOutcome({
    code: "shared-units",
    message: "these units also contain changes of other pull requests",
    hint: "choose --all to release those whole, or --partial to leave their other units waiting",
  });

  return {
    ...refusal,
    headline: `${carriedParagraph(carried)}\n\nNothing was promoted.`,
    output: null,
    after: [
      ...describeReplacements(given, scope),
      commands.length === 0 ? describeUnready(promotion) : `**next:** comment ${commands.join(", or ")}`,
    ],
  };
}
