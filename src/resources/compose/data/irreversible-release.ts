import { abbreviateList } from "../../../kit/text.ts";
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
export function whyChangeIsIrreversible(spec: ComposeSpec, changed: readonly ChangedService[]): string | null {
  const databases = changed
    .filter(({ service, replacesImage }) => replacesImage && dataPolicyOf(spec, service).whileOpen === "stays")
    .map(({ service }) => service.name);
  if (databases.length > 0) return `gives ${abbreviateList(databases)} a new image, which may convert its data`;

  const jobs = changed.filter(({ service }) => service.isJob).map(({ service }) => service.name);
  if (jobs.length === 0 || spec.rollback_after_jobs) return null;
  return `runs the ${jobs.length === 1 ? "job" : "jobs"} ${abbreviateList(jobs)}`;
}

/** Names the services that get another image, and that may have converted data although no record lists them. */
export function listUnrecordedChanges(spec: ComposeSpec, earlier: ComposeSpec): readonly string[] {
  if (spec.state !== "present" || earlier.state !== "present") return [];

  return modelOf(spec).services.flatMap((service) => {
    const former = selectFormerServices(spec, service, modelOf(earlier).services);
    const isChanged = former.some(({ image }) => image !== service.image);
    return isChanged && isUnrecorded(spec, service) ? [service.name] : [];
  });
}

export function listUnrecordedImages(spec: ComposeSpec): Code["parts"] {
  if (spec.state !== "present") return [];

  return modelOf(spec)
    .services.filter((service) => isUnrecorded(spec, service))
    .map(({ name, image }) => codePart("other-image", name, image));
}

function isUnrecorded(spec: ComposeSpec, service: ServiceModel): boolean {
  const { kind, isRecorded } = dataPolicyOf(spec, service);
  return kind === "undeclared" && !isRecorded;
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
      const image = before.get(service.name)?.image;
      return { service, replacesImage: image !== undefined && (image !== service.image || isPulledAgain(service)) };
    });

  const doubts = changed
    .filter(({ service, replacesImage }) => replacesImage && dataPolicyOf(spec, service).hasOwnData)
    .flatMap(({ service }) =>
      dataPolicyOf(spec, service).doubts.map((text) => `gives ${service.name} a new image, and it ${text}`),
    );
  return whyChangeIsIrreversible(spec, changed) ?? doubts[0] ?? null;
}

export function codeOfStack(spec: ComposeSpec): Code | null {
  if (spec.state !== "present") return null;

  const { services } = modelOf(spec);
  const jobs = services.filter(({ isJob }) => isJob && !spec.rollback_after_jobs);
  const mayConvert = (service: ServiceModel): boolean =>
    jobs.includes(service) || dataPolicyOf(spec, service).isRecorded;

  const images = services.map((service) =>
    codePart(mayConvert(service) ? "image" : "other-image", service.name, service.image),
  );
  const steps = jobs.map(({ name, releaseDigest }) => codePart("step", name, releaseDigest));
  return { data: stackServiceName(spec.name), parts: [...images, ...steps] };
}
