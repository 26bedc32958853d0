import * as z from "zod";
import { backups } from "./backups.ts";
import { certificates } from "./certificates.ts";
import type { AgingKind } from "./contract.ts";
import { selfChecks } from "./self-checks.ts";

/** Each key names a list in the reports of nodes, in the units of the board, and in the JSON of the audit. */
const KINDS = { certificates, backups, self_checks: selfChecks } as const;

export type AgingKey = keyof typeof KINDS;
type DetailsOf<Key extends AgingKey> = Parameters<(typeof KINDS)[Key]["time"]>[0];

export const AGING_KINDS: Readonly<Record<AgingKey, AgingKind<object>>> = KINDS;
export const AGING_KEYS = Object.keys(KINDS) as readonly AgingKey[];

/** A fact of any kind, with the fields that all kinds have in some place. */
export type Aging<Common> = Common & { readonly kind: AgingKey; readonly details: object };

/** What a resource states about a node. The fact fails the audit from `overdue_at` on. */
export type StatedFact = {
  [Key in AgingKey]: {
    readonly kind: Key;
    readonly name: string;
    readonly details: DetailsOf<Key>;
    readonly overdue_at: string;
  };
}[AgingKey];

/** Facts as documents have them: one list for each kind, which is absent if it would be empty. */
export type AgingLists<Common> = { [Key in AgingKey]?: (Common & DetailsOf<Key>)[] | undefined };

type ListSchemas<Common> = { [Key in AgingKey]: z.ZodOptional<z.ZodType<(Common & DetailsOf<Key>)[]>> };

/** Returns the schemas of a document's lists. `entry` places the fields of a kind among the common ones. */
export function agingListSchemas<Shape extends z.ZodRawShape>(
  time: z.ZodType<string>,
  entry: (fields: object) => Shape,
): ListSchemas<z.output<z.ZodObject<Shape>>> {
  const listOf = (key: AgingKey): z.ZodType => z.array(z.strictObject(entry(AGING_KINDS[key].fields(time)))).optional();
  return Object.fromEntries(AGING_KEYS.map((key) => [key, listOf(key)])) as ListSchemas<z.output<z.ZodObject<Shape>>>;
}

/** Returns the facts in the lists of a document. */
export function readAgingLists<Common>(document: AgingLists<Common>): readonly Aging<Common>[] {
  return AGING_KEYS.flatMap((kind) => {
    const entries: readonly Common[] = document[kind] ?? [];
    return entries.map((entry) => ({ ...entry, kind, details: pickDetails(kind, entry) }));
  });
}

function pickDetails(kind: AgingKey, entry: unknown): object {
  const fields = AGING_KINDS[kind].fields(z.string());
  return Object.fromEntries(Object.entries(entry as object).filter(([name]) => name in fields));
}

/** Returns the lists for a document. `entry` must spread the details of a fact among the common fields. */
export function writeAgingLists<Fact extends Aging<object>, Common>(
  facts: readonly Fact[],
  entry: (fact: Fact) => Common,
): AgingLists<Common> {
  const lists = [...Map.groupBy(facts, ({ kind }) => kind)].map(([kind, own]) => [kind, own.map(entry)]);
  return Object.fromEntries(lists);
}
