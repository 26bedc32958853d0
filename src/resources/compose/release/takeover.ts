import { abbreviateList } from "../../../kit/text.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { StackPlace } from "../../../model/node/stack-change.ts";
import type { ResourceFinding } from "../../contract.ts";
import { assignedNames } from "../../env/env-comparison.ts";
import { unsatisfiableFinding } from "../../unsatisfiable.ts";
import { type ComposeSpec, modelOf, projectVariables } from "../compose-spec.ts";
import type { ServiceModel } from "../project/stack-model.ts";
import { isStopped, type StackOnNode } from "./stack-state.ts";

/** Returns whether the project has containers, and rollcall has not created them. */
export function isTakeover({ record, containers }: StackOnNode): boolean {
  return record === null && containers.length > 0;
}

/** Returns the name and the id of the image that a service ran before its takeover, or undefined. */
export function foundImage(
  name: string,
  { origin, containers }: StackOnNode,
): { readonly image: string; readonly imageId: string } | undefined {
  const image = origin?.images.get(name);
  const imageId = containers.find(({ service }) => service === name)?.imageId;
  return image === undefined || imageId === undefined ? undefined : { image, imageId };
}

/**
 * Plans the takeover of one service, or returns null if it is new. Compose decides whether its containers match the
 * files, but would keep one although a file that it mounts has been replaced. Jobs run only if an image changes. A built
 * image is adopted if the node has the files of its context, because nothing says what it was built from.
 */
export function planTakeover(
  service: ServiceModel,
  services: readonly ServiceModel[],
  stack: StackOnNode,
  isMountReplaced: boolean,
  changing: ReadonlySet<string>,
): PlannedContainer | null {
  const imageOf = ({ name }: ServiceModel): string | undefined => foundImage(name, stack)?.image;
  // The exited container of a job may be older than the others, which says nothing about what the project runs.
  const hasNewImage = (service: ServiceModel): boolean =>
    service.build?.paths.some((path) => changing.has(`path:${path}`)) === true ||
    ((imageOf(service) ?? service.composeImage) !== service.composeImage &&
      !(service.isJob && services.some((other) => imageOf(other) === service.composeImage)));

  const adopted = { service: service.name, reason: "adopted" };
  const images = hasNewImage(service) ? { from: imageOf(service) ?? "", to: service.image } : {};
  if (service.isJob) return { ...adopted, action: services.some(hasNewImage) ? "run" : "adopt", ...images };
  if (!stack.containers.some((container) => container.service === service.name)) return null;
  return { ...adopted, action: isMountReplaced || hasNewImage(service) ? "recreate" : "adopt", ...images };
}

/** Returns where Compose finds the project as it was before its takeover, or null if that is not known. */
export function foundPlace(name: string, { origin, containers }: StackOnNode): StackPlace | null {
  const [directory = "", ...others] = new Set(containers.map((container) => container.directory));
  const files = origin?.files ?? null;
  return files === null || others.length > 0 || !directory.startsWith("/") ? null : { name, directory, files };
}

/** Refuses a takeover that would take something away from the running project without the plan having said so. */
export function refuseTakeover(spec: ComposeSpec, stack: StackOnNode, facts: NodeFacts): ResourceFinding | null {
  if (!isTakeover(stack)) return null;

  const { files, services, variables, readVariables, variableFiles } = modelOf(spec);
  const running = new Set(
    stack.containers.filter((container) => !isStopped(container)).map((container) => container.service),
  );
  const undeclared = [...running].filter((name) => !services.some((service) => service.name === name));
  if (undeclared.length > 0)
    return unsatisfiableFinding(
      "undeclared-service",
      `the project runs ${abbreviateList(undeclared)}, and the stack does not; add the service or its profile, or stop it on the node`,
    );

  const unused = findUnusedFiles(stack, files);
  if (unused.length > 0)
    return unsatisfiableFinding(
      "undeclared-file",
      `the project was started with ${abbreviateList(unused)}, and the stack does not use that; add it to source, or delete it on the node if source has its content`,
    );

  const path = `${spec.directory}/.env`;
  if (/^export /m.test(new TextDecoder().decode(facts.texts.get(path) ?? new Uint8Array())))
    return unsatisfiableFinding(
      "variables-differ",
      `${path} has export, which rollcall does not write; remove that word on the node, and let scripts that source the file run set -a first`,
    );

  const isPassedOn = variableFiles.includes(path);
  const onNode = assignedNames(path, facts);
  const lost = onNode.filter((name) => !variables.includes(name) && (isPassedOn || readVariables.includes(name)));
  if (lost.length > 0)
    return unsatisfiableFinding(
      "variables-differ",
      `the project uses ${lost.join(", ")} from ${path}, and env does not have that; add it there, or delete it on the node`,
    );

  const isAdded = (name: string): boolean =>
    variables.includes(name) && !onNode.includes(name) && spec.project_vars !== false;
  const added = isPassedOn ? Object.keys(projectVariables(spec)).filter(isAdded) : [];
  return added.length === 0
    ? null
    : unsatisfiableFinding(
        "variables-differ",
        `rollcall would add ${added.join(", ")} to ${path}, which containers read; give the stack project_vars: false`,
      );
}

/** A stack may give a Compose file another name, but one file fewer usually is a forgotten override. */
function findUnusedFiles({ origin }: StackOnNode, declared: readonly string[]): readonly string[] {
  const found = origin?.files ?? [];
  return found.length > declared.length
    ? found.filter((path) => !declared.some((name) => path.endsWith(`/${name}`)))
    : [];
}
