/** The facts that the repository can state about a machine. */
export const FACT_NAMES = [
  "os_family",
  "distribution",
  "release",
  "codename",
  "architecture",
  "hostname",
  "fqdn",
  "ipv4",
  "ipv6",
  "cpus",
  "memory_mb",
] as const;

export type FactName = (typeof FACT_NAMES)[number];

export type Facts = Readonly<Partial<Record<FactName, string | number>>>;
