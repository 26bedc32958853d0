import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { NodeResources } from "../../capabilities/managed-service.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";

const STARTS_AGAIN: ReadonlySet<PlannedContainer["action"]> = new Set(["recreate", "restart", "start"]);

/** Returns the services, as `STACK/SERVICE`, that use the network of a changing container by its name. The node joins them again. */
export function networkFollowers(
  spec: ComposeSpec,
  planned: readonly PlannedContainer[],
  resources: NodeResources,
): readonly string[] {
  const changing = planned.filter(({ action }) => STARTS_AGAIN.has(action)).map(({ service }) => service);
  const claims = modelOf(spec).claims.filter(({ service }) => changing.includes(service));
  const names = claims.flatMap(({ containerNames }) => containerNames);

  const stacks = resources.map((resource) => resource.spec).filter(({ type }) => type === "compose") as ComposeSpec[];
  return stacks.flatMap((stack) =>
    modelOf(stack)
      .services.filter(({ networkOwner, isJob }) => !isJob && networkOwner !== null && names.includes(networkOwner))
      .map(({ name }) => `${stack.name}/${name}`),
  );
}
