import type { ResourceSpec } from "../contract.ts";
import { imagesOfDockerfile } from "./build/dockerfile-images.ts";
import { modelOf } from "./compose-spec.ts";
import { asStack } from "./find-stack.ts";
import { registryOf } from "./release/image-registry.ts";

export interface ContainerSettings {
  readonly name: string;
  /** The hosts that serve its image or those of its build, each with the reference of the secret that logs in there. */
  readonly registries: readonly { readonly host: string; readonly password: string | null }[];
  /** What the container may do to the node, apart from its mounts. */
  readonly privileges: readonly string[];
  /** The engine's names of the networks that it joins. */
  readonly networks: readonly string[];
  /** A source is a path on the node, or the name of a volume. */
  readonly mounts: readonly { readonly source: string; readonly isWritable: boolean }[];
}

/** The images of a resource's services, apart from everything else that it declares. */
export interface DeclaredImages {
  readonly services: readonly ServiceImage[];
  /** Equal for two declarations that differ at most in these images. */
  readonly rest: string;
  /** Equal for two declarations whose active services have the same interpolated definitions. */
  readonly definitions: string;
  /** The paths on the node of the files that can name the images. `rest` covers what else they say. */
  readonly sources: readonly string[];
}

export interface ServiceImage extends Pick<ContainerSettings, "name" | "mounts"> {
  readonly image: string;
  readonly hasHealthCheck: boolean;
  /** Set if it holds data, so that only an update within its major version is routine. */
  readonly holds: "database" | "data" | null;
  /** Why a bad image could do harm that a rollback does not undo, such as "holds data". */
  readonly risks: readonly string[];
}

/** Returns the containers that a resource runs, for trust changes, rehearsals and the order of changes. */
export function declaredContainers(declared: ResourceSpec): readonly ContainerSettings[] {
  const spec = asStack(declared);
  if (spec === undefined) return [];

  const { services, claims } = modelOf(spec);
  const networksByService = new Map(claims.map(({ service, networks }) => [service, networks]));
  return services.map(({ name, image, build, privileges, mounts }) => {
    const images = build === null ? [image] : imagesOfDockerfile(build);
    const registries = images
      .map((pulled) => registryOf(pulled, spec))
      .map(({ host, login }) => ({ host, password: login?.password.secret_ref ?? null }));

    const joined = networksByService.get(name) ?? [];
    const networks = joined.map((network) => network.name);
    return { name, privileges, mounts, networks, registries };
  });
}
