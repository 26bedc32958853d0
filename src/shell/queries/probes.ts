import { addToGroup } from "../../kit/add-to-group.ts";
import type { ProbeAnswers } from "../../model/node/probe.ts";
import { type ProbeQuery, probeKey } from "../../model/node/probe.ts";
import { latin1ToText, quote } from "../text.ts";

const FUNCTIONS = `rc_answer() { printf '%s %s\\t%s\\n' "$rc_probe" "$1" "$2"; }
rc_read_also() {
printf 'also\\t%s\\n' "$1"
rc_also="$rc_also$1
"
}
rc_also=''`;

/** Renders shell that runs each probe once, with all of its keys as arguments. */
export function renderProbes(queries: readonly ProbeQuery[]): string {
  const calls = [...Map.groupBy(queries, ({ probe }) => probe)].map(([{ name, script }, asked]) => {
    const keys = asked.map(({ key }) => quote(key)).join(" ");
    return `rc_run_probe() {\n${script}\n}\nrc_probe=${name}\nrc_run_probe ${keys} 2>/dev/null`;
  });
  return ["rc_section probes", FUNCTIONS, ...calls].join("\n");
}

export function parseProbes(
  sections: ReadonlyMap<string, string>,
  queries: readonly ProbeQuery[],
): { readonly answers: ProbeAnswers; readonly discovered: readonly string[] } {
  const lines = new Map<string, string[]>();
  for (const line of latin1ToText(sections.get("probes") ?? "").split("\n")) {
    const tab = line.indexOf("\t");
    if (tab !== -1) addToGroup(lines, line.slice(0, tab), line.slice(tab + 1));
  }
  return {
    answers: new Map(queries.map(probeKey).map((key) => [key, lines.get(key) ?? []])),
    discovered: lines.get("also") ?? [],
  };
}
