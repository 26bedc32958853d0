import { formatStep } from "../../../model/next-step.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import type { ServiceModel } from "../project/stack-model.ts";
import type { StackOnNode } from "../release/stack-state.ts";
import { dataPolicyOf } from "./data-policy.ts";

/** Returns whether someone has started another image than the recorded one, which may have converted the service's data. */
export function keepsReplacedImage(
  spec: ComposeSpec,
  service: ServiceModel,
  { record, containers }: StackOnNode,
): boolean {
  const recorded = record?.services.get(service.name)?.imageId;
  const others = containers.filter((container) => container.service === service.name && container.imageId !== recorded);
  if (recorded === undefined || others.length === 0 || service.isJob) return false;

  // An interrupted change may leave a container that has never run.
  const { kind, whileOpen } = dataPolicyOf(spec, service);
  return whileOpen === "stays" || (kind !== "stateless" && others.some(({ status }) => status !== "created"));
}

export function describeReplacedImage({ name }: ComposeSpec, service: string): string {
  return [
    `${service} was given another image on the node, which may have converted its data`,
    "to keep that image, declare it by its tag or digest",
    `to replace it, run docker compose -p ${name} rm -sf ${service} there, and then ${formatStep({ do: "apply", nodes: ["NODE"] })}`,
  ].join("; ");
}
