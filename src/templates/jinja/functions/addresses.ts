import ipaddr from "ipaddr.js";
import { typeError } from "../template-error.ts";
import { isList, type TemplateValue } from "../value.ts";
import type { FunctionTable } from "./signature.ts";

/** The common queries of Ansible's `ipaddr` filter. An invalid address gives false, or is dropped from a list. */
export const ADDRESS_FUNCTIONS: FunctionTable = {
  ipaddr: { run: (input, query = "") => answer(input, String(query), null) },
  ipv4: { run: (input, query = "") => answer(input, String(query), 32) },
  ipv6: { run: (input, query = "") => answer(input, String(query), 128) },
};

interface Network {
  readonly bits: number;
  readonly prefix: number;
  readonly address: bigint;
  readonly first: bigint;
  readonly size: bigint;
}

function parse(text: string): Network | null {
  const [host = "", length] = text.split("/");
  if (!ipaddr.IPv4.isValidFourPartDecimal(host) && !ipaddr.IPv6.isValid(host)) return null;

  const bytes = ipaddr.parse(host).toByteArray();
  const bits = bytes.length * 8;
  const prefix = length?.includes(".")
    ? ipaddr.IPv4.parse(length).prefixLengthFromSubnetMask()
    : Number(length ?? bits);
  if (prefix === null || !(prefix >= 0 && prefix <= bits)) return null;

  const address = bytes.reduce((sum, byte) => sum * 256n + BigInt(byte), 0n);
  const size = 1n << BigInt(bits - prefix);
  return { bits, prefix, address, first: address - (address % size), size };
}

function answer(input: TemplateValue, query: string, bits: number | null): TemplateValue {
  if (isList(input)) return input.map((item) => answer(item, query, bits)).filter(Boolean);

  const network = parse(String(input));
  if (network === null || network.bits !== (bits ?? network.bits)) return false;
  if (query === "") return input;

  const outer = parse(query);
  if (outer === null) return property(network, query);

  return (
    outer.bits === network.bits &&
    outer.size >= network.size &&
    network.first - (network.first % outer.size) === outer.first &&
    input
  );
}

function property({ bits, prefix, address, first, size }: Network, query: string): TemplateValue {
  const text = (value: bigint): string =>
    ipaddr
      .fromByteArray(
        Array.from({ length: bits / 8 }, (_, index) => Number((value >> BigInt(bits - 8 - index * 8)) & 255n)),
      )
      .toString();
  if (/^-?\d+$/.test(query)) {
    if (size === 1n) return text(address);
    const index = BigInt(query);
    return index >= -size && index < size && `${text(first + ((index + size) % size))}/${prefix}`;
  }

  const properties: Readonly<Record<string, TemplateValue>> = {
    address: address === first && size > 2n ? null : text(address),
    network: text(first),
    netmask: text((1n << BigInt(bits)) - size),
    broadcast: size > 2n ? text(first + size - 1n) : null,
    prefix,
    subnet: `${text(first)}/${prefix}`,
    "network/prefix": `${text(first)}/${prefix}`,
  };

  if (!Object.hasOwn(properties, query))
    throw typeError(
      `ipaddr has no query ${query}`,
      `Use a number, a network, or one of ${Object.keys(properties).join(", ")}.`,
    );
  return properties[query] ?? null;
}
