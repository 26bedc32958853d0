export const DOCKER_HUB = "docker.io";
const DOCKER_HUB_HOSTS = [DOCKER_HUB, "index.docker.io", "registry-1.docker.io"];

export interface ImageRegistry<Login> {
  readonly host: string;
  /** The stack's login for it, or undefined if it has none. */
  readonly login: Login | undefined;
}

/** The first part of an image's name is a host only if it has a dot or a port, or is `localhost`. */
export function registryOf<Login>(
  image: string,
  { registries }: { readonly registries?: Readonly<Record<string, Login>> | undefined },
): ImageRegistry<Login> {
  const [, host = DOCKER_HUB] = /^(localhost|[^/]*[.:][^/]*)\//.exec(image) ?? [];
  const isHub = DOCKER_HUB_HOSTS.includes(host);
  const [login] = (isHub ? DOCKER_HUB_HOSTS : [host]).flatMap((name) => registries?.[name] ?? []);
  return { host: isHub ? DOCKER_HUB : host, login };
}
