import { formatStep } from "../../../model/next-step.ts";
import { anonymousVolumesOf } from "../../../model/node/anonymous-volumes.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import type { ServiceModel } from "../project/stack-model.ts";
import type { StackOnNode } from "../release/stack-state.ts";
import { dataPolicyOf } from "./data-policy.ts";
import { formerServicesOnNode } from "./former-services.ts";

/** Returns whether someone has started another image than the recorded one, which may have converted the service's data. */
export function keepsReplacedImage(spec: ComposeSpec, service: ServiceModel, stack: StackOnNode): boolean {
  const others = formerServicesOnNode(spec, service, stack).flatMap(({ name }) =>
    stack.containers.filter((own) => own.service === name && own.imageId !== stack.record?.services.get(name)?.imageId),
  );
  if (others.length === 0 || service.isJob) return false;

  // An interrupted change may leave a container that has never run.
  const { kind, whileOpen } = dataPolicyOf(spec, service, others.map(anonymousVolumesOf));
  return whileOpen === "stays" || (kind !== "stateless" && others.some(({ status }) => status !== "created"));
}

/** A rollback returns to the recorded image, which is below the data of one that was started by hand. */
export function whyNoRecordedImageFits(
  spec: ComposeSpec,
  planned: readonly PlannedContainer[],
  stack: StackOnNode,
): string | null {
  const replaced = modelOf(spec).services.find(
    (service) =>
      planned.some(({ service: name, to }) => name === service.name && to !== undefined) &&
      keepsReplacedImage(spec, service, stack),
  );
  return replaced
    ? `follows an image of ${replaced.name} that was started by hand, and that may have converted its data`
    : null;
}

export function describeReplacedImage({ name }: ComposeSpec, service: string): string {
  return [
    `${service} was given another image on the node, which may have converted its data`,
    "to keep that image, declare it by its tag or digest",
    `to replace it, run docker compose -p ${name} rm -sf ${service} there, and then ${formatStep({ do: "apply", nodes: ["NODE"] })}`,
  ].join("; ");
}
