import { abbreviateList } from "../../../kit/text.ts";
import type { AnonymousVolumes } from "../../../model/node/anonymous-volumes.ts";
import { type Code, codePart } from "../../../model/node/release-record.ts";
import { type ComposeSpec, modelOf, stackServiceName } from "../compose-spec.ts";
import type { ServiceModel } from "../project/stack-model.ts";
import { dataPolicyOf } from "./data-policy.ts";
import { selectFormerServices } from "./former-services.ts";

/** A service that a change creates or runs again. */
export interface ChangedService {
  readonly service: ServiceModel;
  readonly replacesImage: boolean;
}

/** Returns why a change of these services has no rollback, or null if it has one. */
export function whyChangeIsIrreversible(
  spec: ComposeSpec,
  changed: readonly ChangedService[],
  found: readonly AnonymousVolumes[] = [],
): string | null {
  const converting = changed
    .filter(({ service, replacesImage }) => replacesImage && keepsNewImage(spec, service, found))
    .map(({ service }) => service.name);
  if (converting.length > 0) return `gives ${abbreviateList(converting)} a new image, which may convert its data`;

  const jobs = changed.filter(({ service }) => service.isJob).map(({ service }) => service.name);
  if (jobs.length === 0 || spec.rollback_after_jobs) return null;
  return `runs the ${jobs.length === 1 ? "job" : "jobs"} ${abbreviateList(jobs)}`;
}

function keepsNewImage(spec: ComposeSpec, service: ServiceModel, found: readonly AnonymousVolumes[]): boolean {
  const { whileOpen } = dataPolicyOf(spec, service, found);
  return whileOpen === "stays" || (whileOpen === "undeclared" && !service.isJob);
}

/** Judges the change from one declaration of a stack to a later one, without knowing the node. */
export function whyReleaseIsIrreversible(spec: ComposeSpec, earlier: ComposeSpec | undefined): string | null {
  // Stopping runs no code, and neither does the return to a stopped stack.
  if (spec.state === "stopped" || earlier?.state === "stopped") return null;

  const before = new Map(
    earlier === undefined ? [] : modelOf(earlier).services.map((service) => [service.name, service]),
  );

  const { services } = modelOf(spec);
  const edited = services.filter(({ name, digest, base }) => {
    const old = before.get(name);
    const isReloaded = base !== null && old?.base?.digest === base.digest;
    return old?.digest !== digest && !isReloaded;
  });

  const pulledAgain = new Set(edited.filter(({ pullPolicy }) => pullPolicy === "always").map(({ image }) => image));
  const isPulledAgain = ({ image, pullPolicy }: ServiceModel): boolean =>
    pullPolicy === "always" && pulledAgain.has(image);
  const changed = services
    .filter((service) => edited.includes(service) || isPulledAgain(service))
    .map((service) => {
      const former = selectFormerServices(spec, service, [...before.values()]);
      return { service, replacesImage: former.some(({ image }) => image !== service.image || isPulledAgain(service)) };
    });
  return whyChangeIsIrreversible(spec, changed);
}

export function codeOfStack(spec: ComposeSpec): Code | null {
  if (spec.state !== "present") return null;

  const { services } = modelOf(spec);
  const jobs = services.filter(({ isJob }) => isJob && !spec.rollback_after_jobs);
  const mayConvert = (service: ServiceModel): boolean =>
    jobs.includes(service) || dataPolicyOf(spec, service).kind !== "stateless";

  const images = services.map((service) =>
    codePart(mayConvert(service) ? "image" : "other-image", service.name, service.image),
  );
  const steps = jobs.map(({ name, releaseDigest }) => codePart("step", name, releaseDigest));
  return { data: stackServiceName(spec.name), parts: [...images, ...steps] };
}
