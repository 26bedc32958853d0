import { cmdletOutcome, readsNode } from "./cmdlets.ts";
import { eitherOutcome, type PowerShellOutcome, powerShellOutcome, sequenceOutcomes } from "./outcome.ts";
import { leadingBlock, splitText } from "./split-text.ts";

/** Analyzes a sequence of PowerShell statements. Returns undefined if quotes or brackets are unbalanced. */
export function analyzePowerShellStatements(text: string): PowerShellOutcome | undefined {
  const joined = text.replace(/\}\s*\n\s*(else|elseif|catch|finally)\b/gi, "} $1").replace(/`\n/g, " ");
  let all = powerShellOutcome();
  let holdsFacts = false;
  const parts = splitText(joined, [";", "\n"]);
  if (parts === undefined) return undefined;

  for (const part of parts.map((part) => part.trim()).filter(Boolean)) {
    const outcome = statement(part);
    if (outcome === undefined) return undefined;
    all = sequenceOutcomes(all, holdsFacts && /\$\w/.test(part) ? { ...outcome, reads: true } : outcome);
    if (/^\$\w+\s*=/.test(part) && readsNode(part)) holdsFacts = true;
  }
  return all;
}

function statement(text: string): PowerShellOutcome | undefined {
  const word = /^[a-z]+\b/i.exec(text)?.[0].toLowerCase();
  const rest = text.slice(word?.length ?? 0);
  switch (word) {
    case "if":
      return ifStatement(rest);
    case "try":
      return tryStatement(rest);
    case "exit":
      return exitStatement(rest.trim());
    case "throw":
      return powerShellOutcome({ green: false, red: true, ends: true });
    case "return":
      return powerShellOutcome({ reads: readsNode(rest), ends: true, advice: RETURN });
    case "while":
    case "for":
    case "do":
      return loop(text);
    case "foreach":
      return foreach(rest);
    default:
      return expression(text);
  }
}

const RETURN = {
  reason: "`return` prints its value and does not set the exit code",
  hint: "use `exit 1` instead of `return 1`",
};

function ifStatement(text: string): PowerShellOutcome | undefined {
  const condition = leadingBlock(text);
  const then = condition && leadingBlock(condition.after);
  if (condition === undefined || then === undefined) return undefined;
  const yes = analyzePowerShellStatements(then.inside);
  const no = otherwise(then.after);
  if (yes === undefined || no === undefined) return undefined;
  const constant = /^\s*\$(true|false)\s*$/i.exec(condition.inside)?.[1]?.toLowerCase();
  if (constant !== undefined) return constant === "true" ? yes : no;
  return { ...eitherOutcome(yes, no), reads: true };
}

function otherwise(text: string): PowerShellOutcome | undefined {
  const [, word, rest = ""] = /^\s*(elseif|else)\b(.*)$/is.exec(text) ?? [];
  if (word === undefined) return powerShellOutcome();
  if (word.toLowerCase() === "elseif") return ifStatement(rest);
  const block = leadingBlock(rest);
  return block && analyzePowerShellStatements(block.inside);
}

/**
 * Analyzes `try … catch`. A cmdlet error jumps to `catch`, but an explicit `exit` or a program's exit code does not.
 */
function tryStatement(text: string): PowerShellOutcome | undefined {
  const body = leadingBlock(text);
  const tried = body && analyzePowerShellStatements(body.inside);
  if (body === undefined || tried === undefined) return undefined;

  const [, rest] = /^\s*catch\s*(?:\[[^\]]*\]\s*)*(.*)$/is.exec(body.after) ?? [];
  const caught =
    rest === undefined
      ? powerShellOutcome({ green: false, red: true })
      : analyzePowerShellStatements(leadingBlock(rest)?.inside ?? "(");
  if (caught === undefined) return undefined;

  const kept = tried.ends || /\.exe\b/.test(body.inside) ? tried : { ...tried, red: false };
  return { ...eitherOutcome(kept, caught), reads: tried.reads || caught.reads || readsNode(body.inside) };
}

function exitStatement(code: string): PowerShellOutcome {
  if (code === "") return powerShellOutcome({ ends: true });
  if (/^-?\d+$/.test(code))
    return powerShellOutcome({ green: Number(code) === 0, red: Number(code) !== 0, ends: true });
  return powerShellOutcome({ red: true, reads: true, ends: true });
}

function loop(text: string): PowerShellOutcome {
  const endless = /\$true/i.test(text) && !/break|exit|return/i.test(text);
  return powerShellOutcome({ red: true, reads: readsNode(text), weak: true, endless });
}

function foreach(text: string): PowerShellOutcome | undefined {
  const list = leadingBlock(text);
  const body = list && leadingBlock(list.after);
  const turn = body && analyzePowerShellStatements(body.inside);
  return turn && eitherOutcome(powerShellOutcome(), { ...turn, reads: turn.reads || readsNode(text) });
}

/** Analyzes a PowerShell command with its assignments, `||`, `&&`, redirections and pipes. */
function expression(text: string): PowerShellOutcome | undefined {
  const [, assigned] = /^\$[\w:]+\s*[+-]?=\s*(.*)$/s.exec(text) ?? [];
  if (assigned !== undefined)
    return /^\$env:/i.test(text)
      ? powerShellOutcome()
      : { ...(statement(assigned) ?? powerShellOutcome()), weak: true };
  const alternatives = splitText(text, ["||"])?.map((alternative) => expressionPart(alternative, "&&"));
  if (alternatives === undefined) return undefined;
  return joinOutcomes(alternatives, (before, last) => ({ ...sequenceOutcomes(before, last), green: true }));
}

function expressionPart(text: string, separator: "&&"): PowerShellOutcome | undefined {
  const parts = splitText(text, [separator])?.map((part) => pipe(part.trim()));
  return (
    parts && joinOutcomes(parts, (before, last) => ({ ...sequenceOutcomes(before, last), red: before.red || last.red }))
  );
}

function joinOutcomes(
  parts: readonly (PowerShellOutcome | undefined)[],
  join: (before: PowerShellOutcome, last: PowerShellOutcome) => PowerShellOutcome,
): PowerShellOutcome | undefined {
  const known = parts.filter((part) => part !== undefined);
  return known.length === parts.length && known.length > 0 ? known.reduce(join) : undefined;
}

const WRITES_FILE = /(^|[^-=\d])>{1,2}\s*(?!\$null|nul\b|&)[\w$'"]/i;

/** Analyzes one stage of a pipeline. A block such as `% { if (-not $_) { exit 1 } }` can end the whole script. */
function pipeMember(text: string): PowerShellOutcome {
  const [, block] = /^(?:ForEach-Object|foreach|%)\s*(?:-Process\s*)?(\{.*)$/is.exec(text) ?? [];
  const turn = block === undefined ? undefined : analyzePowerShellStatements(leadingBlock(block)?.inside ?? "");
  return turn?.ends || turn?.early.red ? eitherOutcome(powerShellOutcome(), turn) : cmdletOutcome(text);
}

/**
 * Analyzes a pipeline. The last command sets the exit code, except that a failed change earlier in the pipeline also
 * fails it.
 */
function pipe(text: string): PowerShellOutcome | undefined {
  if (WRITES_FILE.test(text.replace(/(["']).*?\1/g, "q"))) return powerShellOutcome({ red: true, changes: true });

  const members = splitText(text, ["|"])?.map((member) => pipeMember(member.trim()));
  const last = members?.at(-1);
  if (members === undefined || last === undefined) return undefined;
  if (members.length === 1) return last;

  const all = members.reduce(sequenceOutcomes);
  const program = /^(findstr|find)(\.exe)?\b/i.test(text.split("|").at(-1)?.trim() ?? "");
  return {
    ...all,
    green: true,
    red: program || last.red || members.some((outcome) => outcome.changes && outcome.red),
    weak: false,
  };
}
