import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { connect, type Socket } from "node:net";
import { Duplex } from "node:stream";
import ssh2, { type Client } from "ssh2";
import type { Dial } from "../../../adapters/ssh/ssh2/connect.ts";
import { dialThrough } from "../../../adapters/ssh/ssh2/dial.ts";
import type { Endpoint, Machine, NetworkRules } from "../plan/machine.ts";
import type { NetworkProblem } from "../run/machine-provider.ts";
import { type ContainerEngine, lastLines } from "./container-engine.ts";
import { serveNames } from "./name-server.ts";
import { outsideRouter } from "./outside-addresses.ts";
import { absentAddressOf, forwardedAddressOf, hostTable, SWITCH_ADDRESS } from "./switch-addresses.ts";

const DNS_PORT = 53;
const CONNECT_TIMEOUT_MS = 15_000;
/** A machine can look up any number of names. */
const MAX_PROBLEMS = 200;

/** Waits for the switch, adds the addresses in its arguments, and then serves one SSH connection on stdin and stdout. */
const SERVE_SSH = `until ip route | grep -q ^default; do sleep 0.05; done
for address; do ip route replace local "$address" dev lo; done
exec /usr/sbin/sshd -i -f /dev/null -h /run/host-key -o AuthorizedKeysFile=/run/login.pub -o StrictModes=no \
  -o UsePAM=yes -o GatewayPorts=clientspecified`;

export interface SwitchLinkOptions {
  readonly container: string;
  readonly privateKey: string;
  readonly machines: readonly Machine[];
  /** Its `allowed` list includes the package mirrors. */
  readonly network: NetworkRules;
}

/**
 * The only connection between the machines and anything else. It is SSH over the engine's `exec`, so no port is
 * published. It carries SSH to the machines, and their DNS queries and downloads back.
 */
export class SwitchLink {
  readonly #client: Client = new ssh2.Client();
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #endpoints: readonly Endpoint[];
  readonly #names: ReadonlyMap<string, string>;
  readonly #nodeNames: ReadonlySet<string>;
  readonly #route: ReturnType<typeof outsideRouter>;
  readonly #problems = new Map<string, NetworkProblem>();
  readonly #sockets = new Set<Socket>();

  static async open(engine: ContainerEngine, options: SwitchLinkOptions): Promise<SwitchLink> {
    const link = new SwitchLink(engine, options);
    try {
      await link.#logIn(options.privateKey);
      await link.#listen();
      return link;
    } catch (error) {
      link.close();
      throw engine.failure(`the network of the machines did not start: ${(error as Error).message}`);
    }
  }

  private constructor(engine: ContainerEngine, { container, machines, network }: SwitchLinkOptions) {
    const inside = new Set(machines.flatMap(({ addresses, hostNames }) => [...addresses, ...hostNames]));
    const outside = network.allowed.filter(({ host }) => !inside.has(host));
    this.#endpoints = [...new Map(outside.map((endpoint) => [`${endpoint.host}:${endpoint.port}`, endpoint])).values()];
    this.#names = hostTable(machines, this.#endpoints);
    this.#nodeNames = new Set(network.nodeNames);
    this.#route = outsideRouter(network);
    const addresses = new Set(this.#endpoints.map(({ host }) => forwardedAddressOf(host)));
    this.#process = engine.start(["exec", "--interactive", container, "sh", "-ec", SERVE_SSH, "sh", ...addresses]);
  }

  readonly dial: Dial = (target, timeoutMs) => dialThrough(this.#client, target, timeoutMs);

  takeProblems(): readonly NetworkProblem[] {
    const problems = [...this.#problems.values()];
    this.#problems.clear();
    return problems;
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#client.destroy();
    this.#process.stdin.destroy();
    this.#process.kill();
  }

  #logIn(privateKey: string): Promise<void> {
    const { stdin, stdout, stderr } = this.#process;
    let said = "";
    stderr.on("data", (piece: Buffer) => {
      said = lastLines(`${said}\n${piece}`);
    });

    // @ts-expect-error Node.js accepts a pair of its own streams, but its types list only a pair of web streams.
    const sock = Duplex.from({ readable: stdout, writable: stdin }).on("error", () => {});
    return new Promise((resolve, reject) => {
      this.#process.on("error", reject).on("close", () => reject(new Error(said || "its sshd has ended")));
      this.#client.on("ready", resolve).on("error", (error) => reject(new Error(said || error.message)));
      // The stream is a pipe to a container that this process chose, so there is no host key to verify.
      this.#client.connect({ sock, username: "root", privateKey, readyTimeout: 120_000 });
    });
  }

  async #listen(): Promise<void> {
    this.#client.on("tcp connection", ({ destIP, destPort }, accept, reject) => {
      if (destIP === SWITCH_ADDRESS)
        return serveNames(
          accept().on("error", () => {}),
          (name) => this.#resolve(name),
        );

      const endpoint = this.#endpoints.find(
        ({ host, port }) => forwardedAddressOf(host) === destIP && port === destPort,
      );
      if (endpoint === undefined) reject();
      else void this.#forward(endpoint, accept());
    });

    const forwarded = this.#endpoints.map(({ host, port }) => ({ host: forwardedAddressOf(host), port }));
    for (const { host, port } of [{ host: SWITCH_ADDRESS, port: DNS_PORT }, ...forwarded])
      await new Promise<void>((resolve, reject) =>
        this.#client.forwardIn(host, port, (error) => (error ? reject(error) : resolve())),
      );
  }

  #resolve(name: string): string | null {
    const address = this.#names.get(name);
    if (address !== undefined) return address;
    const isNode = this.#nodeNames.has(name);
    const detail = isNode
      ? "is a node that is not booted; add it with --node"
      : "is not a booted node, and is not in rehearsal.hosts";
    this.#note({ host: name, kind: "unlisted", detail });
    // haproxy and nginx do not start if the name of a single backend is unknown.
    return isNode ? absentAddressOf(name) : null;
  }

  async #forward({ host, port }: Endpoint, channel: Duplex): Promise<void> {
    channel.on("error", () => {});
    const route = await this.#route(host);
    const socket = route.kind === "open" ? await this.#connectToAny(route.addresses, port) : route.detail;
    if (typeof socket === "string") {
      this.#note({ host, kind: route.kind === "refused" ? "refused" : "unavailable", detail: socket });
      channel.end().resume();
      return;
    }

    socket.once("data", (piece: Buffer) => {
      const status = /^HTTP\/1\.[01] (5\d\d|429)/.exec(piece.toString("latin1", 0, 12))?.[1];
      if (status !== undefined) this.#note({ host, kind: "unavailable", detail: `answers with status ${status}` });
    });

    socket.on("close", () => channel.end().resume());
    channel.on("close", () => socket.destroy());
    socket.pipe(channel).pipe(socket);
  }

  /** Returns a connection to the first address that answers, or why none did. */
  async #connectToAny(addresses: readonly string[], port: number): Promise<Socket | string> {
    let reason = "";
    for (const host of addresses) {
      const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS, allowHalfOpen: true });
      this.#sockets.add(socket);

      const failure = await new Promise<string | null>((resolve) => {
        socket.on("connect", () => resolve(null)).on("timeout", () => resolve("timeout"));
        socket.on("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
        socket.on("close", () => this.#sockets.delete(socket));
      });
      if (failure === null) return socket.setTimeout(0);

      socket.destroy();
      reason = failure;
    }
    return `cannot be reached on port ${port}: ${reason}`;
  }

  #note(problem: NetworkProblem): void {
    const isRoomLeft = problem.kind !== "unlisted" || this.#problems.size < MAX_PROBLEMS;
    if (isRoomLeft) this.#problems.set(problem.host, problem);
  }
}
