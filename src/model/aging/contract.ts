import type * as z from "zod";

/** The facts of one name that are all overdue, or all in time. */
export interface AlikeFacts<Details> {
  readonly name: string;
  /** The nodes, formatted for a sentence. */
  readonly nodes: string;
  readonly overdue: boolean;
  /** The details on each node, the earliest first. */
  readonly details: readonly [Details, ...Details[]];
}

/**
 * A kind of fact that a node must renew by itself, such as a certificate. An overdue one fails the audit, but is not drift:
 * no apply is due because of it, and it cannot fail or hold a change.
 */
export interface AgingKind<Details> {
  /** The heading of its section on the HTML board. */
  readonly title: string;
  readonly noun: string;
  /** Completes "2 certificates …" and "the certificate was …" for overdue facts. */
  readonly lapse: string;
  /** The board's label for a fact that is in time. */
  readonly label: string;
  /** The gauge that has the {@link time} of each fact. */
  readonly metric: {
    readonly name: string;
    readonly help: string;
    labels?(details: Details): Readonly<Record<string, string>>;
  };
  /** Returns the schemas of its own fields, in reports and in JSON output. `time` is the schema of a timestamp there. */
  fields(time: z.ZodType<string>): { readonly [Name in keyof Details]: z.ZodType<Details[Name]> };
  /** Returns the time by which facts are ordered. */
  time(details: Details): string;
  /** Returns a key that differs for facts which one sentence cannot describe together. */
  variant?(details: Details): string;
  /** Returns what an audit should mention about a fact that is in time, or null. */
  remark?(details: Details): string | null;
  /** Returns one sentence, which includes the next step if the facts are overdue. */
  describe(facts: AlikeFacts<Details>): string;
}
