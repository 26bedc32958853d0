import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import { type ProblemText, problemAt } from "../problem-at.ts";
import type { GroupKeys } from "../schema/parcel.ts";
import type { UpgradeGroupChange } from "./parcel.ts";
import { type LocatedProblem, strategyProblems } from "./upgrade-rules.ts";

export function groupFromManifest({
  failure_policy,
  strategy,
  desired_versions,
  component_order,
}: GroupKeys): UpgradeGroupChange {
  return {
    kind: "group",
    policy: failure_policy,
    strategy: strategy ?? null,
    components: component_order.map(({ component, upgrade }) => ({
      name: component,
      version: desired_versions[component] ?? "",
      upgrade,
    })),
  };
}

/** Validates a group manifest on its own: the indexes are in order, and each version has exactly one component. */
export function groupProblems(source: YamlSource, keys: GroupKeys): readonly Diagnostic[] {
  const { component_order: order, desired_versions: versions, strategy } = keys;
  const named = order.map(({ component }) => component);
  const upgrades = order.map(({ upgrade }) => upgrade);
  const found: LocatedProblem[] = order.flatMap(({ component, index, upgrade }, place): LocatedProblem[] => [
    ...(index === place ? [] : [[["component_order", place, "index"], misplaced(index, place)] as const]),
    ...(versions[component] === undefined
      ? [[["component_order", place, "component"], missingVersion(component)] as const]
      : []),
    ...(upgrades.indexOf(upgrade) === place
      ? []
      : [[["component_order", place, "upgrade"], repeated(upgrade)] as const]),
    ...(named.indexOf(component) === place
      ? []
      : [[["component_order", place, "component"], repeated(component)] as const]),
  ]);

  const forgotten = Object.keys(versions).filter((component) => !named.includes(component));
  const uncovered = forgotten.map(
    (component): LocatedProblem => [["desired_versions", component], withoutPlace(component)],
  );
  const options = strategy === undefined ? [] : strategyProblems({ strategy });
  return [...found, ...uncovered, ...options].map(([path, problem]) => problemAt(source, path, "value", problem));
}

const misplaced = (index: number, place: number): ProblemText => ({
  code: "component-order",
  message: `the component at position ${place} has the index ${index}`,
  hint: `Set \`index: ${place}\`, or sort the components by index.`,
});
const repeated = (component: string): ProblemText => ({
  code: "component-order",
  message: `${component} is listed twice`,
  hint: "Remove the duplicate entry.",
});
const missingVersion = (component: string): ProblemText => ({
  code: "missing-key",
  message: `desired_versions does not have ${component}`,
  hint: `Add it: desired_versions: { ${component}: v1.0.0 }.`,
});
const withoutPlace = (component: string): ProblemText => ({
  code: "component-order",
  message: `component_order does not have ${component}`,
  hint: "Add the component and its upgrade parcel to `component_order`, or remove the component from `desired_versions`.",
});
