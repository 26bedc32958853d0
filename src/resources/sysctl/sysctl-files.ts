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

interface LowerBound {
  /** The parameter that must never be below this one. Its name sorts first. */
  readonly upper: string;
  readonly atBoot: number;
  readonly upperAtBoot: number;
}

const MIB = 1024 * 1024;

/**
 * The parameters that the kernel keeps below another one. A value that fits below the other's default can always be set
 * first, and a higher one always second.
 */
const LOWER_BOUNDS: ReadonlyMap<string, LowerBound> = new Map([
  ...["net.ipv4.ipfrag", "net.ipv6.ip6frag", "net.netfilter.nf_conntrack_frag6"].map((stem): [string, LowerBound] => [
    `${stem}_low_thresh`,
    { upper: `${stem}_high_thresh`, atBoot: 3 * MIB, upperAtBoot: 4 * MIB },
  ]),
  ["net.ipv4.ip_unprivileged_port_start", { upper: "net.ipv4.ip_local_port_range", atBoot: 1024, upperAtBoot: 32_768 }],
  ["net.sctp.rto_min", { upper: "net.sctp.rto_max", atBoot: 1000, upperAtBoot: 60_000 }],
  ["kernel.sched_rt_runtime_us", { upper: "kernel.sched_rt_period_us", atBoot: 950_000, upperAtBoot: 1_000_000 }],
]);

export const SYSCTL_CONF = "/etc/sysctl.conf";

function fileNamed(stem: string, { name, value, state }: Parameter): RegularFile {
  return generatedFile(`/etc/sysctl.d/zz-rollcall-${stem}.conf`, state === "absent" ? null : `${name} = ${value}\n`);
}

/** Returns the file named after the parameter. It sorts after the usual `99-…` files, because the last file wins at boot. */
function plainFile(parameter: Parameter): RegularFile {
  return fileNamed(parameter.name.replaceAll("/", "_"), parameter);
}

/**
 * Returns the files that may hold the parameter, starting with the one that is written. Some parameters must be loaded
 * before others, and have an early file. Their plain file would override that at boot, so a write removes it.
 */
export function parameterFiles(parameter: Parameter): readonly [RegularFile, ...RegularFile[]] {
  const { name, value } = parameter;
  const plain = plainFile(parameter);
  const early = fileNamed(`0-${name}`, parameter);
  if (RESETS.has(name)) return [early, plain];
  const bound = LOWER_BOUNDS.get(name);
  if (bound === undefined) return [plain];
  return Number(value) > bound.upperAtBoot ? [plain, early] : [early, plain];
}

/** Describes what goes wrong at boot if the parameter is loaded from its plain file, or returns null if nothing does. */
export function describeBootConflict({ name }: Parameter, others: readonly Parameter[]): string | null {
  const prefix = RESETS.get(name);
  const reset = others.find(
    (other) => prefix !== undefined && other.name.startsWith(prefix) && other.name < name && !RESETS.has(other.name),
  );
  if (reset !== undefined) return `it may reset ${reset.name} at the next boot`;

  const bound = LOWER_BOUNDS.get(name);
  const upper = others.find(
    (other) => other.name === bound?.upper && Number.parseInt(other.value ?? "", 10) < bound.atBoot,
  );
  return upper === undefined ? null : `the kernel will reject ${upper.name} at the next boot, which is loaded first`;
}

/** Returns the other value that /etc/sysctl.conf gives the parameter, or undefined. */
export function conflictingValue({ name, value = "" }: Parameter, facts: NodeFacts): string | undefined {
  const lines = new TextDecoder().decode(facts.texts.get(SYSCTL_CONF) ?? new Uint8Array()).split("\n");
  const line = lines.findLast(
    (candidate) => candidate.split("=")[0]?.trim().replace(/^-/, "").replaceAll("/", ".") === name,
  );
  const other = line?.slice(line.indexOf("=") + 1).trim();
  return other === undefined || other === value || isSameValue(name, value, other) ? undefined : other.slice(0, 100);
}
