import type { World } from "./world/world.ts";

/** Runs `apply`, and checks that its dry run listed exactly what it did. After a failure, it may have done less. */
export async function applyAsPreviewed(world: World, nodes: readonly string[]): Promise<boolean> {
  const previewed = world.clone();
  const { document, exitCode } = await previewed.apply(nodes, null, { dryRun: true });
  const touchesNothing = previewed.told.changes.length === 0 && previewed.refs.observed === world.refs.observed;
  const result = await world.apply(nodes);
  if (result === null) return false;
  const isStep = ({ resource, severity, action_to_apply: { verb } }) =>
    severity === "drift" && verb !== "noop" && resource.type !== "health";
  const listed = new Set([
    ...[...document.reports.flatMap(({ items }) => items), ...document.aside.map(({ item }) => item)].flatMap((item) =>
      isStep(item) ? `${item.host} ${item.resource.id}` : [],
    ),
    ...document.drains.map(({ on, what }) => `${on} ${what}`),
  ]);
  const aside = new Set(document.aside.map(({ node, item }) => `${node} ${item.resource.id}`));
  const sent = new Set(
    world.told.changes.flatMap(({ node, steps }) =>
      steps.flatMap(({ resource, operations }) => (operations.length > 0 ? `${node} ${resource}` : [])),
    ),
  );
  const hasFailed = result.document.outcomes?.some(
    ({ outcome }) => !["converged", "skipped"].includes(outcome) && outcome !== "not-converged",
  );
  const isTroubled = hasFailed || result.document.units?.some(({ standing }) => standing === "failed");
  const isBookkeeping = (step: string) => /daemon-reload/.test(step);
  // A dry run also exits 1 if it lists a change, so only the failures of apply are compared.
  const whats = [
    ...(touchesNothing ? [] : ["a dry run changed something"]),
    ...(isTroubled || result.exitCode === 0 || exitCode === result.exitCode
      ? []
      : [`a dry run exited ${exitCode}, and apply ${result.exitCode}`]),
    ...[...sent].flatMap((step) =>
      listed.has(step) || isBookkeeping(step) ? [] : `apply did what its dry run left out: ${step}`,
    ),
    ...[...listed].flatMap((step) =>
      sent.has(step) || aside.has(step) || isTroubled ? [] : `apply left out what its dry run listed: ${step}`,
    ),
  ];
  world.breaches = [...world.breaches, ...whats.map((what) => ({ law: "foresight", what }))];
  return true;
}
