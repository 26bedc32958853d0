import { isAnonymousVolume } from "../../../model/node/anonymous-volumes.ts";
import type { ContainerFact, MountFact, StackFacts } from "../../../model/node/stack-facts.ts";
import { canonicalPath } from "../../paths/canonical-path.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import type { ServiceModel } from "../project/stack-model.ts";

/** Mounts of these paths give access to the node, and hold no data of the container. */
const SYSTEM_PATH = /^\/(run|var\/run|dev|proc|sys|tmp)(\/|$)|^\/etc\/(localtime|timezone)$|^-$/;

/**
 * Describes the first mount whose data a stack would start without, or returns null. That can happen when it takes over
 * containers, or has a new name or path. `isKept` tells whether the node still declares another stack as present.
 */
export function describeMovedData(
  { spec, role }: { readonly spec: ComposeSpec; readonly role: string },
  { containers, records }: StackFacts,
  isKept: (stack: string) => boolean,
): string | null {
  const record = records.get(spec.name);
  if (record?.directory === spec.directory) return null;

  const { services } = modelOf(spec);
  for (const container of containers.filter(({ stack }) => stack === spec.name)) {
    const lost = dataMounts(container).find((mount) => !isStillMounted(mount, container.service, services));
    if (lost !== undefined)
      return `${describeMount(container, lost)}, which the stack would no longer mount there; mount the same source, or move the data and remove that container`;
  }
  if (record !== undefined) return null;

  const isFormer = ({ stack, directory, service }: ContainerFact): boolean =>
    stack !== spec.name &&
    !isKept(stack) &&
    (directory === spec.directory || records.get(stack)?.role === role) &&
    services.some(({ name }) => name === service);

  for (const container of containers.filter(isFormer)) {
    const [held] = dataMounts(container).filter((mount) => !isShipped(mount, services));
    if (held !== undefined)
      return `in the project ${container.stack}, ${describeMount(container, held)}; ${describeKeeping(container.stack, container.directory)}, or first remove that project with state: absent and move its data`;
  }
  return null;
}

/** Prints the keys with which a renamed role keeps its stack. */
export function describeKeeping(name: string, directory: string): string {
  return `to keep that data, give the stack name: ${name} and path: ${directory}`;
}

export function isSystemPath(path: string): boolean {
  return SYSTEM_PATH.test(path);
}

export function describeSource(source: string): string {
  return isAnonymousVolume(source) ? `the anonymous volume ${source}` : source;
}

export function dataMounts({ writableMounts }: ContainerFact): readonly MountFact[] {
  return writableMounts.filter(({ source }) => !isSystemPath(source));
}

function describeMount({ service }: ContainerFact, { source, target }: MountFact): string {
  return `${service} keeps ${target} in ${describeSource(source)}`;
}

function isShipped({ target }: MountFact, services: readonly ServiceModel[]): boolean {
  return services.some(({ mounts }) => mounts.some((mount) => mount.kind === "shipped" && mount.target === target));
}

/** Compose hands an anonymous volume on to the service's next container, unless something else is mounted there. */
function isStillMounted(mount: MountFact, service: string, services: readonly ServiceModel[]): boolean {
  const own = services.find(({ name }) => name === service);
  const mounts = (own === undefined ? services : [own]).flatMap((service) => service.mounts);
  const there = mounts.filter(({ target }) => target === mount.target.replace(/(.)\/$/, "$1"));
  if (there.some(({ kind, source }) => kind === "shipped" || canonicalPath(source) === canonicalPath(mount.source)))
    return true;
  return isAnonymousVolume(mount.source) && own !== undefined && there.every(({ kind }) => kind === "anonymous");
}
