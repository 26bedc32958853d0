import type { NodeTarget } from "../../model/node/node.ts";
import { type ConnectFailure, connectFailure, isConnectFailure } from "./connect-failure.ts";
import type { SshConnection } from "./link.ts";

/** The maximum number of idle connections. Beyond it, the least recently used one is closed. */
const MAX_IDLE = 200;
/** The maximum number of node connections through one bastion at a time. */
const THROUGH_ONE_BASTION = 64;

/** How long an unresponsive bastion is skipped, so that the nodes behind it do not each wait for a timeout. */
const DEAD_MS = 60_000;
/** How long a bastion that refuses connections is skipped. This is short because it may just be restarting. */
const REFUSING_MS = 5000;

/** A pooled connection that one caller has borrowed and must return. */
export interface Lease<Kind extends SshConnection = SshConnection> {
  readonly kind: "lease";
  readonly link: Kind;
  /** True if the connection was already open, in which case it may have died unnoticed. */
  readonly reused: boolean;
  /** Returns the connection to the pool, or closes it if it is `broken`. */
  giveBack(how: "fine" | "broken"): void;
}

export interface ConnectionPool {
  lease(target: NodeTarget): Promise<Lease | ConnectFailure>;
  /** Opens a new, unpooled connection to test that the node still accepts logins. It is closed when returned. */
  leaseAgain(target: NodeTarget): Promise<Lease | ConnectFailure>;
  /** Closes all connections, waiting at most one second for them to end. */
  close(): Promise<void>;
}

interface Entry<Kind extends SshConnection> {
  readonly key: string;
  readonly link: Kind;
  /** The lease on the bastion's connection, which is returned when this connection closes. */
  readonly bastion: Lease<Kind> | null;
  /** The bastion's node name, used to count its channels, or null for a direct connection. */
  readonly via: string | null;
  users: number;
  closed: boolean;
}

/** Connects to a target through the `bastion` connection, or directly if that is null. */
export type Connect<Kind extends SshConnection> = (
  target: NodeTarget,
  bastion: Kind | null,
) => Promise<Kind | ConnectFailure>;

/** Creates a pool with one connection per address and user, opened on first use. */
export function connectionPool<Kind extends SshConnection>(connect: Connect<Kind>): ConnectionPool {
  const opening = new Map<string, Promise<Entry<Kind> | ConnectFailure>>();
  /** The open connections, least recently used first. */
  const open = new Map<string, Entry<Kind>>();
  const channels = new Map<string, number>();
  const waiting: (() => void)[] = [];
  /** Bastions that recently failed. Nodes behind them fail immediately until the given time. */
  const dead = new Map<string, { readonly failure: ConnectFailure; readonly until: number }>();
  let shut = false;

  const drop = (entry: Entry<Kind>): void => {
    if (entry.closed) return;
    entry.closed = true;
    if (open.get(entry.key) === entry) open.delete(entry.key);
    if (entry.via !== null) leaveBastion(entry.via);
    entry.link.end();
    entry.bastion?.giveBack("fine");
  };
  const leaveBastion = (via: string): void => {
    channels.set(via, (channels.get(via) ?? 1) - 1);
    for (const wake of waiting.splice(0)) wake();
  };
  const oldestIdle = (via?: string): Entry<Kind> | undefined =>
    [...open.values()].find((entry) => entry.users === 0 && (via === undefined || entry.via === via));

  /** Reserves a channel on the bastion, closing an idle connection if all channels are in use. */
  const enterBastion = async (via: string): Promise<void> => {
    while ((channels.get(via) ?? 0) >= THROUGH_ONE_BASTION) {
      const idle = oldestIdle(via);
      if (idle !== undefined) drop(idle);
      else await new Promise<void>((wake) => waiting.push(wake));
    }
    channels.set(via, (channels.get(via) ?? 0) + 1);
  };

  const openEntry = async (key: string, target: NodeTarget): Promise<Entry<Kind> | ConnectFailure> => {
    const { jump } = target;
    const bastion = jump === null ? null : await leaseBastion(jump);
    if (bastion !== null && isConnectFailure(bastion)) return bastion;

    const via = jump?.name ?? null;
    if (via !== null) await enterBastion(via);

    const link = await connect(target, bastion?.link ?? null);
    if (isConnectFailure(link)) {
      if (via !== null) leaveBastion(via);
      bastion?.giveBack("fine");
      return link;
    }

    const entry: Entry<Kind> = { key, link, bastion, via, users: 0, closed: false };
    link.once("close", () => drop(entry));
    open.set(key, entry);
    if (shut) drop(entry);
    return entry;
  };

  const leaseBastion = async (jump: NodeTarget): Promise<Lease<Kind> | ConnectFailure> => {
    const key = keyOf(jump);
    const known = dead.get(key);
    if (known !== undefined && !open.has(key) && performance.now() < known.until) return known.failure;
    const bastion = await lease(jump);
    if (!isConnectFailure(bastion)) return bastion;
    const failure = connectFailure(bastion.outcome, `jump host ${jump.name}: ${bastion.message}`);
    dead.set(key, { failure, until: performance.now() + (bastion.mayRetry ? REFUSING_MS : DEAD_MS) });
    return failure;
  };

  const hold = (entry: Entry<Kind>, reused: boolean): Lease<Kind> => {
    entry.users++;
    let given = false;
    return {
      kind: "lease",
      link: entry.link,
      reused,
      giveBack(how) {
        if (given) return;

        given = true;
        entry.users--;
        if (how === "broken") drop(entry);
        if (entry.users > 0 || entry.closed) return;

        open.delete(entry.key);
        open.set(entry.key, entry);
        for (const wake of waiting.splice(0)) wake();

        const idle = [...open.values()].filter(({ users }) => users === 0);
        for (const surplus of idle.slice(0, Math.max(0, idle.length - MAX_IDLE))) drop(surplus);
      },
    };
  };

  const lease = async (target: NodeTarget): Promise<Lease<Kind> | ConnectFailure> => {
    const key = keyOf(target);
    const known = open.get(key);
    if (known !== undefined) return hold(known, true);
    const underway = opening.get(key);
    const promise = underway ?? openEntry(key, target).finally(() => opening.delete(key));
    opening.set(key, promise);
    const entry = await promise;
    return isConnectFailure(entry) ? entry : hold(entry, false);
  };

  return {
    lease,
    async leaseAgain(target) {
      const entry = await openEntry(`${keyOf(target)} again`, target);
      return isConnectFailure(entry) ? entry : { ...hold(entry, false), giveBack: () => drop(entry) };
    },
    async close() {
      shut = true;
      const links = [...open.values()].map(({ link }) => link);
      // Close in reverse order, so that node connections end before the bastions that carry them.
      for (const entry of [...open.values()].reverse()) drop(entry);
      await Promise.all(links.map(closed));
    },
  };
}

function keyOf(target: NodeTarget): string {
  const own = `${target.user}@${target.address}:${target.port}`;
  return target.jump === null ? own : `${keyOf(target.jump)} ${own}`;
}

function closed(link: SshConnection): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, 1000);
    link.once("close", () => {
      clearTimeout(timer);
      resolve();
    });
  });
}
