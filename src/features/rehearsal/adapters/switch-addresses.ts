import { createHash } from "node:crypto";
import { isIPv4 } from "node:net";
import type { Endpoint, Machine } from "../plan/machine.ts";

/** All addresses that a rehearsal adds are in 198.18.0.0/15, which is reserved for test networks. */
export const SWITCH_ADDRESS = "198.18.0.1";

/** Returns the IPv4 address at which SSH reaches a machine. */
export function mainAddressOf({ addresses, names }: Machine): string {
  return addresses.find((address) => isIPv4(address)) ?? derivedAddress("198.18", names[0]);
}

/** Returns an address for a node that is not booted. Nothing answers there, as if the node were down. */
export function absentAddressOf(name: string): string {
  return `198.18.0.${2 + (createHash("sha256").update(name).digest().readUInt8() % 253)}`;
}

/** Returns the address on the switch that stands for a server outside. */
export function forwardedAddressOf(host: string): string {
  return isIPv4(host) ? host : derivedAddress("198.19", host);
}

/** An address depends only on its name, so that it stays valid in a cached base and on kept machines. */
function derivedAddress(network: string, name: string): string {
  const [third = 0, fourth = 0] = createHash("sha256").update(name).digest();
  return `${network}.${1 + (third % 254)}.${1 + (fourth % 254)}`;
}

/** Maps each name that machines can resolve to its address. */
export function hostTable(machines: readonly Machine[], endpoints: readonly Endpoint[]): ReadonlyMap<string, string> {
  const outside = endpoints.flatMap(({ host }) => (isIPv4(host) ? [] : [[host, forwardedAddressOf(host)] as const]));
  const inside = machines.flatMap((machine) =>
    [...machine.hostNames, machine.hostname.toLowerCase()].map((name) => [name, mainAddressOf(machine)] as const),
  );
  return new Map([...outside, ...inside]);
}
