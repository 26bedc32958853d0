/** What Podman's generator appends to the name of each kind of quadlet to name its service. */
const SERVICE_SUFFIXES: Readonly<Record<string, string>> = {
  container: "",
  kube: "",
  ...Object.fromEntries(["artifact", "build", "image", "network", "pod", "volume"].map((kind) => [kind, `-${kind}`])),
};

const DIRECTORY = /^(?:\/etc|\/run|\/usr\/share|(\/.*\/\.config))\/containers\/systemd\/(users\/)?/;

export interface Quadlet {
  /** The service that it defines, unless it sets `ServiceName=`. */
  readonly service: string;
  /** Whether the managers of users read it, rather than the system's. */
  readonly isForUsers: boolean;
}

/** Returns whether Podman's generator reads a path when systemd reloads. */
export function isInQuadletDirectory(path: string): boolean {
  return DIRECTORY.test(path);
}

/** Describes the quadlet that a file is, or whose drop-in it is. Returns null for any other path. */
export function quadletAt(path: string): Quadlet | null {
  const directory = DIRECTORY.exec(path);
  if (directory === null) return null;
  const [, name, kind = ""] = /\/([^/]+)\.([a-z]+)$/.exec(path.replace(/\.d\/[^/]+\.conf$/, "")) ?? [];
  if (!Object.hasOwn(SERVICE_SUFFIXES, kind)) return null;
  return {
    service: `${name}${SERVICE_SUFFIXES[kind]}.service`,
    isForUsers: (directory[1] ?? directory[2]) !== undefined,
  };
}
