import type { Drain } from "../../../model/observed/drain.ts";

// Up to format 7, a marker's `drained` was a list of strings: `ROLE` while the node may be out of service, and `ROLE@HOST` for
// each load balancer. A note in parentheses could take the place of the host.

const FAILED = "(failed)";
const FORMER_NAME = /^\(as (.+)\)$/;

export function readDrainEntries(all: readonly string[]): Drain[] {
  const entries = [...new Set(all)];
  const roles = new Set(entries.map((entry) => entry.split("@")[0] ?? entry));

  return [...roles].map((role) => {
    const places = entries.filter((entry) => entry.startsWith(`${role}@`)).map((entry) => entry.slice(role.length + 1));
    return {
      role,
      is_out: entries.includes(role),
      hosts: places.filter((place) => !place.startsWith("(")),
      has_failed: places.includes(FAILED),
      former_names: places.flatMap((place) => FORMER_NAME.exec(place)?.[1] ?? []),
    };
  });
}
