import type { NodeEffect, Step } from "../../model/node/node-effect.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { writtenPaths } from "../../shell/operations/index.ts";

const UNIT_DIRECTORIES =
  /^(\/etc|\/run|\/usr\/local\/lib|\/usr\/lib|\/lib)\/systemd\/(system|user)\/|\/\.config\/systemd\/user\//;
const UNIT_VERBS = new Set<NodeEffect["do"]>([
  "enable-unit",
  "disable-unit",
  "start-unit",
  "stop-unit",
  "restart-unit",
  "reload-unit",
]);

/**
 * Puts the daemon-reloads where they are due and nowhere else: once before the first unit verb after unit files were
 * written, so once a run as long as units follow their files (DESIGN §3.2). A reload that an earlier run still owes, that
 * the node itself or a resource asks for, comes with the first unit verb too.
 */
export function withDaemonReloads(steps: readonly Step[], facts: NodeFacts): Step[] {
  let due = facts.pending.size > 0 || [...facts.units.values()].some((unit) => unit.needDaemonReload);
  const users = new Set<string | null>([null]);
  const reloads = (): NodeEffect[] => [...users].map((user) => ({ do: "reload-daemon", user }) as const);
  const result = steps.map((step): Step => {
    // A step that does nothing else is where it belongs: its failure is told by that name.
    if (step.effects.length > 0 && step.effects.every((effect) => effect.do === "reload-daemon")) {
      due = false;
      return step;
    }
    const effects = step.effects.flatMap((effect): NodeEffect[] => {
      if (writesUnitFile(effect)) due = true;
      if (effect.do === "reload-daemon") {
        due = true;
        users.add(effect.user);
        return [];
      }
      if (!isUnitVerb(effect)) return [effect];
      users.add(effect.unit.user);
      if (!due) return [effect];
      due = false;
      return [...reloads(), effect];
    });
    return { ...step, effects };
  });
  const last = result.at(-1);
  const wroteLate = due && steps.some((step) => step.effects.some(writesUnitFile));
  if (last !== undefined && wroteLate)
    result[result.length - 1] = { ...last, effects: [...last.effects, ...reloads()] };
  return result;
}

function writesUnitFile(effect: NodeEffect): boolean {
  return writtenPaths(effect).some((path) => UNIT_DIRECTORIES.test(path));
}

function isUnitVerb(effect: NodeEffect): effect is Extract<NodeEffect, { unit: unknown }> {
  return UNIT_VERBS.has(effect.do);
}
