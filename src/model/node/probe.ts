/**
 * A query that a resource type defines for itself. Its script is part of rollcall and never comes from a fleet
 * repository. It changes nothing, except for those that keep the records of `self_check` and of `validate`.
 */
export interface Probe {
  readonly name: string;
  /**
   * The body of a shell function. It is called once per node with all keys as arguments and reports with
   * `rc_answer KEY LINE`. `rc_read_also PATH` adds a path that it discovered to the `paths` and `texts` facts.
   */
  readonly script: string;
}

export interface ProbeQuery {
  readonly probe: Probe;
  /** The key passed to the probe, which must not contain control characters. */
  readonly key: string;
  /** How long the answer may take without any output, if it depends on another machine. */
  readonly timeoutMs?: number;
}

export function probeKey({ probe, key }: ProbeQuery): string {
  return `${probe.name} ${key}`;
}

export type ProbeAnswers = ReadonlyMap<string, readonly string[]>;

/** Returns the lines that a probe reported for the query's key. */
export function probeAnswerLines(query: ProbeQuery, facts: { readonly probes?: ProbeAnswers }): readonly string[] {
  return facts.probes?.get(probeKey(query)) ?? [];
}
