import { lookup } from "node:dns/promises";
import { BlockList, isIP } from "node:net";
import { networkInterfaces } from "node:os";
import { inParallel } from "../../../kit/in-parallel.ts";
import type { NetworkRules } from "../plan/machine.ts";

const PRIVATE_RANGES = [
  "0.0.0.0/8",
  "10.0.0.0/8",
  "100.64.0.0/10",
  "127.0.0.0/8",
  "169.254.0.0/16",
  "172.16.0.0/12",
  "192.0.0.0/24",
  "192.168.0.0/16",
  "198.18.0.0/15",
  "224.0.0.0/3",
  "::/96",
  "64:ff9b::/32",
  "2002::/16",
  "fc00::/7",
  "fe80::/9",
  "ff00::/8",
];

/** Resolves host names and lists the controller's own IP addresses. Tests supply a fake. */
export interface AddressBook {
  /** Returns the addresses of a name, or none if it does not resolve. */
  resolve(name: string): Promise<readonly string[]>;
  /** Returns the addresses of this machine. */
  own(): readonly string[];
}

const SYSTEM_ADDRESSES: AddressBook = {
  resolve: async (name) => (await lookup(name, { all: true }).catch(() => [])).map(({ address }) => address),
  own: () => Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address)),
};

export type OutsideRoute =
  /** The caller must connect to these addresses, because a second lookup could return others. */
  | { readonly kind: "open"; readonly addresses: readonly string[] }
  | { readonly kind: "refused" | "unavailable"; readonly detail: string };

/** Returns a function that decides at which addresses the controller may connect to a host on behalf of a machine. */
export function outsideRouter(
  { roster, mayBePrivate }: Pick<NetworkRules, "roster" | "mayBePrivate">,
  book: AddressBook = SYSTEM_ADDRESSES,
): (host: string) => Promise<OutsideRoute> {
  const addressesOf = async (host: string) => (isIP(host) === 0 ? book.resolve(host) : [host]);
  const privateAddresses = addressList([...PRIVATE_RANGES, ...book.own()]);
  let nodes: Promise<BlockList> | undefined;
  return async (host) => {
    nodes ??= inParallel(roster, 16, addressesOf).then((found) => addressList(found.flat()));
    const [addresses, nodeAddresses] = await Promise.all([addressesOf(host), nodes]);
    if (roster.includes(host) || addresses.some((address) => contains(nodeAddresses, address)))
      return { kind: "refused", detail: "is a node of the fleet, which a rehearsal never contacts" };
    if (addresses.length === 0) return { kind: "unavailable", detail: "has no address" };
    if (mayBePrivate.includes(host) || !addresses.some((address) => contains(privateAddresses, address)))
      return { kind: "open", addresses };
    return { kind: "refused", detail: "has a private address, so rehearsal.hosts must list it on main" };
  };
}

function addressList(entries: readonly string[]): BlockList {
  const list = new BlockList();
  for (const entry of entries) {
    const [address = "", bits] = entry.split("/");
    if (bits === undefined) list.addAddress(address, familyOf(address));
    else list.addSubnet(address, Number(bits), familyOf(address));
  }
  return list;
}

/** A rule for an IPv4 address also matches its IPv6 form, such as ::ffff:10.0.0.1. */
function contains(list: BlockList, address: string): boolean {
  return list.check(address, familyOf(address));
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return isIP(address) === 6 ? "ipv6" : "ipv4";
}
