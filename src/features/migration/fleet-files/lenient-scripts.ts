import type { DesiredState } from "../../../desired/desired-state.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { asCommand } from "../../../resources/command/command-spec.ts";
import type { ResourceSpec } from "../../../resources/contract.ts";
import { healthQuery, isHealthCheck } from "../../../resources/health-check.ts";
import { mayHideFailure } from "../../../shell/strict-script.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";

/** Releases up to 0.10.0 asked only for a script's last exit status, so a script may rely on that. */
export function describeLenientScripts(state: DesiredState): readonly string[] {
  const roles = state.nodes.flatMap((node) => comparedAssignmentsOf(node, state));
  const notes = roles.flatMap(({ unit, name, resources }) => {
    const { in: back, out } = state.roles.get(name)?.drain ?? {};
    const ids = resources.filter(({ spec }) => isAffected(spec)).map(({ spec }) => spec.id);
    const scripts = [...ids, ...([back, out].some(isAffectedCommand) ? ["drain"] : [])];
    if (scripts.length === 0) return [];

    return `a failed line now fails these scripts of ${unit}: ${abbreviateList(scripts)}. End a line that may fail with || true, or begin its script with set +e`;
  });
  return [...new Set(notes)];
}

function isAffected(spec: ResourceSpec): boolean {
  if (isHealthCheck(spec)) return healthQuery(spec).step.stopsAt !== undefined;

  const { run, undo } = asCommand(spec) ?? {};
  return [run, undo].some(isAffectedCommand);
}

function isAffectedCommand(script: string | undefined): boolean {
  if (script === undefined || !mayHideFailure(script, "pipe")) return false;
  return !/^\s*set -\w*e/.test(script) || script.split(/[\n;]/).some((line) => mayHideFailure(line, "pipe"));
}
