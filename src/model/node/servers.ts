/** A proxy or web server of which rollcall knows how it behaves. The patterns are read by both JavaScript and `grep -E`. */
export interface Server {
  readonly name: string;
  /** The names of its processes. */
  readonly programs: readonly string[];
  /** Whether it looks a name up only when it loads its configuration. */
  readonly remembersAddresses: boolean;
  /** For each unit that distributions ship, the command that checks its configuration before a reload. */
  readonly validators?: Readonly<Record<string, string>>;
  /** The library without which it calls no other service. */
  readonly proxyLibrary?: string;
  /** How its reload is proved. Without this, it may still be loading its files, or die of them seconds later. */
  readonly reload?: {
    /** Matches the commands of `reload_with` that reload it, rather than another program of its container. */
    readonly command: string;
    /** Set if it starts new workers only for files that it accepts. Otherwise its command fails if it refuses them. */
    readonly workers?: WorkerLog;
  };
}

/** Matches the lines that a server logs during a reload. */
interface WorkerLog {
  readonly gaveUp?: string;
  readonly cause: string;
  /** It has accepted the files, although old workers may still occupy every slot. */
  readonly resumed?: string;
}

export const SERVERS: readonly Server[] = [
  {
    name: "nginx",
    programs: ["nginx", "nginx-debug", "openresty", "angie"],
    validators: { "nginx.service": "nginx -t" },
    remembersAddresses: true,
    reload: {
      command: ".",
      // A port that is in use, error 98, is tried five times before "still could not bind()".
      workers: { gaveUp: String.raw`\[emerg\] ([^(]|\([^9]|\(9[^8])*$`, cause: String.raw`\[emerg\]` },
    },
  },
  {
    name: "haproxy",
    programs: ["haproxy"],
    validators: { "haproxy.service": "haproxy -c -f /etc/haproxy/haproxy.cfg" },
    remembersAddresses: true,
    reload: {
      command: "haproxy|kill",
      workers: {
        gaveUp: "Loading failure|Failed to load worker|Master process in waitpid mode",
        cause: String.raw`\[ALERT\].*(Binding|Starting|config|[Cc]annot)`,
      },
    },
  },
  {
    name: "apache",
    programs: ["apache2", "httpd"],
    validators: { "apache2.service": "apache2ctl configtest", "httpd.service": "httpd -t" },
    remembersAddresses: true,
    proxyLibrary: "mod_proxy",
    reload: {
      command: "apache|httpd|kill",
      // Apache exits if it refuses.
      workers: {
        cause: String.raw`make_sock|Syntax error|:(emerg|alert|crit)\]|Configuration Failed|^\([0-9]+\)`,
        resumed: "resuming normal operations",
      },
    },
  },
  { name: "varnish", programs: ["varnishd"], remembersAddresses: true },
  { name: "caddy", programs: ["caddy"], remembersAddresses: false, reload: { command: "caddy.* reload" } },
  { name: "traefik", programs: ["traefik"], remembersAddresses: false },
];

/** A server that a node has found in a unit or a container. */
export interface RunningServer {
  readonly name: string;
  readonly hasWorkers: boolean;
  /** False if it has not loaded its `proxyLibrary`. */
  readonly isProxy: boolean;
}

export function serverNamed(name: string | undefined): Server | undefined {
  return SERVERS.find((server) => server.name === name);
}

/** Returns the server that a unit, an image or a command suggests. It stands in for the node's answer in a simulation. */
export function guessServer(text: string): RunningServer | null {
  const words = text.split(/[^a-z0-9]+/);
  const server = SERVERS.find(({ name, programs }) => [name, ...programs].some((program) => words.includes(program)));
  return server === undefined ? null : { name: server.name, hasWorkers: true, isProxy: true };
}

/** Returns the last part of an image's name, without its tag, which often names something else. */
export function repositoryName(image: string): string {
  return image.replace(/@.*/, "").replace(/.*\//, "").replace(/:.*/, "");
}

/** Returns whether a server serves its new files once its unit's reload, or this command in its container, has succeeded. */
export function provesItsReload(server: RunningServer | null, command?: string): boolean {
  const reload = serverNamed(server?.name)?.reload;
  if (server === null || reload === undefined) return false;
  const isReloaded = command === undefined || new RegExp(reload.command).test(command);
  return isReloaded && (reload.workers === undefined || server.hasWorkers);
}
