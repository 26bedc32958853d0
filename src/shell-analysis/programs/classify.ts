import { hasOption, matchesWildcard, type ProgramArguments } from "./arguments.ts";
import { findKnownProgram, type ProgramRule } from "./catalogue.ts";

const READS =
  /^(get|list|ls|show|status|info|check|test|validate|verify|query|describe|inspect|diff|lint|ping|health|healthcheck|view|print|stats?|find|search|version|help|history|state|vet|doctor|members|plan|certificates|services|whoami|outdated|audit|cat|top|tree|ps|(is|has|list|get|show|check|print|dump|view)[-_].*|.*[-_]?(status|list|info)|dom(state|info))$/;
const CHANGES =
  /^(install|uninstall|add|remove|rm|delete|del|destroy|create|start|stop|restart|reload|apply|deploy|update|upgrade|set|unset|enable|disable|write|push|pull|up|down|kill|clean|cleanup|prune|purge|migrate|import|export|restore|backup|init|reset|sync|build|publish|load|unload|mount|unmount|attach|detach|register|join|leave|renew|rotate|flush|scale|rollback|reconcile|clear|collectstatic|(run|force|try|set|add|create|delete|remove|enable|disable|update|install|db)[-_:].*)$/;
const READS_ONLY =
  /^--?(dry-run|check|noop|no-act|simulate|test|validate|detail|list|show|status|query.*|configtest|check-?config|verify)$/;

/** Returns whether a word is a common subcommand, such as `list` or `install`. */
const isVerb = (word: string): boolean => READS.test(word) || CHANGES.test(word);

/** Returns the rule that matches a call. Without one, the behaviour is guessed from the subcommand. */
export function findProgramRule(call: ProgramArguments): ProgramRule {
  const program = findKnownProgram(call.name);
  if (program === undefined) return { behaviour: guessBehaviour(call), patterns: [], advice: undefined };
  const rule = program.rules.find(({ patterns }) => patterns.some((pattern) => matches(pattern, call)));
  if (rule === undefined) return { behaviour: guessBehaviour(call), patterns: [], advice: undefined };
  const otherwise = rule.patterns.length === 1 && rule.patterns[0] === "*" && program.rules.length > 1;
  return otherwise && rule.behaviour === "changes" && guessBehaviour(call) === "reads"
    ? { ...rule, behaviour: "reads" }
    : rule;
}

/**
 * Guesses whether a call reads or changes the node from its first known subcommand, as in `tool app sync` or `tool
 * cache:clear`.
 */
export function guessBehaviour({ args }: Pick<ProgramArguments, "args">): "reads" | "changes" | "unknown" {
  if (args.some((arg) => READS_ONLY.test(arg))) return "reads";
  const words = args.filter((arg) => !arg.startsWith("-")).slice(0, 2);
  const verb = words.map((word) => word.replace(/^[\w-]+:/, "")).find(isVerb) ?? "";
  if (READS.test(verb)) return "reads";
  return CHANGES.test(verb) ? "changes" : "unknown";
}

function matches(pattern: string, call: ProgramArguments): boolean {
  const { operands, options } = call;
  const [first = "", second = ""] = operands;
  if (pattern === "*") return true;
  if (pattern.startsWith("#")) return isCount(pattern.slice(1), operands.length);
  if (pattern.startsWith("~")) {
    const wanted = pattern.slice(1);
    return operands.some((operand) => matchesWildcard(wanted, operand)) || options.includes(wanted);
  }
  if (pattern.startsWith("-")) return hasOption(call, pattern);

  const [, word, count] = /^(.+)#(\d\+?)$/.exec(pattern) ?? [];
  if (word !== undefined && count !== undefined) return matchesWildcard(word, first) && isCount(count, operands.length);
  return matchesWildcard(pattern, pattern.includes("/") ? `${first}/${second}` : first);
}

const isCount = (wanted: string, count: number): boolean =>
  wanted.endsWith("+") ? count >= Number(wanted.slice(0, -1)) : count === Number(wanted);
