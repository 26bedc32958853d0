/** A read-only query that a resource type defines for itself. It is part of rollcall, never text of a repository. */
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
  /** Must not contain control characters. */
  readonly key: string;
}

export function probeKey({ probe, key }: ProbeQuery): string {
  return `${probe.name} ${key}`;
}

export type ProbeAnswers = ReadonlyMap<string, readonly string[]>;

/** The lines that the probe reported for this key. */
export function answerTo(query: ProbeQuery, facts: { readonly probes?: ProbeAnswers }): readonly string[] {
  return facts.probes?.get(probeKey(query)) ?? [];
}
