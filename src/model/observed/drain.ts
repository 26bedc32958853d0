import * as z from "zod";
import { label } from "../recorded-scalar.ts";

/** What a marker records about one role for which its node was taken out of service. */
export const drainSchema = z.strictObject({
  role: label,
  /** False if only load balancers that sent no requests at the last attempt have to run `in`. */
  is_out: z.boolean(),
  /** The load balancers that may have run `out`, and have not run `in` since. */
  hosts: z.array(label),
  /** Whether the last attempt to run `in` failed. */
  has_failed: z.boolean(),
  /** The names under which the node was taken out, if it has been renamed since. */
  former_names: z.array(label),
  /** Set if the node was taken out because it was marked down. It then has to catch up first, and holds no other node. */
  was_down: z.literal(true).optional(),
  /** Set until the witnesses have been read after that. */
  is_unjudged: z.literal(true).optional(),
});
export type Drain = z.output<typeof drainSchema>;

/** Returns one drain for each role, which says all that the given ones say. */
export function mergeDrains(drains: readonly Drain[]): Drain[] {
  return [...Map.groupBy(drains, ({ role }) => role)].map(([role, own]) => ({
    role,
    is_out: own.some((drain) => drain.is_out),
    hosts: [...new Set(own.flatMap((drain) => drain.hosts))],
    has_failed: own.some((drain) => drain.has_failed),
    former_names: [...new Set(own.flatMap((drain) => drain.former_names))],
    ...(own.some((drain) => drain.was_down) && { was_down: true as const }),
    ...(own.some((drain) => drain.is_unjudged) && { is_unjudged: true as const }),
  }));
}

/** Takes back what `ended` has recorded. The other load balancers of its role, and a failed `in`, stay recorded. */
export function withoutDrain(drains: readonly Drain[], ended: Drain): Drain[] {
  return drains.flatMap((drain) => {
    if (drain.role !== ended.role) return drain;

    const hosts = drain.hosts.filter((host) => !ended.hosts.includes(host));
    const isOver = hosts.length === 0 && !drain.has_failed;
    return isOver ? [] : { ...drain, is_out: false, hosts };
  });
}

/** Notes which name the load balancers were given, when the node is being renamed. */
export function withFormerName(drain: Drain, name: string): Drain {
  return { ...drain, former_names: [...new Set([...drain.former_names, name])] };
}
