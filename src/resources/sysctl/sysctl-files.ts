import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { RegularFile } from "../paths/regular-file.ts";
import { generatedFile } from "../paths/regular-file.ts";
import { isSameValue } from "./kernel-value.ts";

interface Parameter {
  readonly name: string;
  readonly value?: string | undefined;
  readonly state: "present" | "absent";
}

/** The parameters that reset others when they are written, with the prefix of those others. */
const RESETS: ReadonlyMap<string, string> = new Map([
  ["net.ipv4.ip_forward", "net.ipv4.conf."],
  ["net.ipv4.conf.all.forwarding", "net.ipv4.conf."],
  ["net.ipv6.conf.all.forwarding", "net.ipv6.conf."],
  ["net.ipv6.conf.all.disable_ipv6", "net.ipv6.conf."],
]);

export const SYSCTL_CONF = "/etc/sysctl.conf";

function fileNamed(stem: string, { name, value, state }: Parameter): RegularFile {
  return generatedFile(`/etc/sysctl.d/zz-rollcall-${stem}.conf`, state === "absent" ? null : `${name} = ${value}\n`);
}

/** Returns the file named after the parameter. It sorts after the usual `99-…` files, because the last file wins at boot. */
export function plainFile(parameter: Parameter): RegularFile {
  return fileNamed(parameter.name.replaceAll("/", "_"), parameter);
}

/**
 * Returns the file of a parameter that resets others, which is loaded before theirs, or null for any other parameter.
 * Releases before 0.3.0 wrote the plain file for these too.
 */
export function earlyFile(parameter: Parameter): RegularFile | null {
  return RESETS.has(parameter.name) ? fileNamed(`0-${parameter.name}`, parameter) : null;
}

/** Returns the first of `names` that the parameter may reset at boot if it is loaded from its plain file. */
export function firstResetAtBoot({ name }: Parameter, names: readonly string[]): string | undefined {
  const prefix = RESETS.get(name);
  return names.find((other) => prefix !== undefined && other.startsWith(prefix) && other < name && !RESETS.has(other));
}

/** Returns the other value that /etc/sysctl.conf gives the parameter, or undefined. */
export function conflictingValue({ name, value = "" }: Parameter, facts: NodeFacts): string | undefined {
  const lines = new TextDecoder().decode(facts.texts.get(SYSCTL_CONF) ?? new Uint8Array()).split("\n");
  const line = lines.findLast((one) => one.split("=")[0]?.trim().replace(/^-/, "").replaceAll("/", ".") === name);
  const other = line?.slice(line.indexOf("=") + 1).trim();
  return other === undefined || other === value || isSameValue(name, value, other) ? undefined : other.slice(0, 100);
}
