import { findKnownProgram } from "./programs/catalogue.ts";
import { isBashOnlyBuiltin, isBuiltin } from "./shell/builtins.ts";
import { type StepJudgement, stepJudgement } from "./verdict.ts";

/** Matches English words that are common in sentences and rare in commands. */
const SENTENCE =
  /^(the|a|an|is|are|was|were|be|been|should|must|will|would|could|can|has|have|had|not|no|we|you|your|our|my|it|its|this|that|these|those|please|needs?|someone|somebody|everyone|everything|again|manually|afterwards|still|now|with|by|hand)$/i;
const LINKING =
  /^(to|of|on|in|into|with|from|for|and|or|at|by|all|if|when|after|before|until|then|as|sure|new|old|same|via|per|every|each|back|out|below|above|under|over|than|between|during|while)$/i;
/** Matches verbs that follow a sentence's subject, as in "curl returns 200". */
const PREDICATE_WORDS =
  /^(is|are|was|has|should|must|can|will|does|returns|shows|works|runs|responds|answers|says|reports|listens|exists|fails|starts|passes|loads|needs|looks|seems|still|not)$/;
/** Matches words that start a written instruction, such as "restart" or "ask". */
const INSTRUCTION_WORDS =
  /^(restart|reboot|check|verify|ensure|confirm|ask|call|contact|see|remove|delete|copy|open|edit|add|enable|disable|update|upgrade|deploy|run|use|create|change|move|replace|look|tell|remember|follow|log|login|reload|configure|start|stop|put|get|do|wait|set|apply|review|test|make|let|done|manual|nothing|none|same|already|as|install|rotate|notify|inform|talk|fix|clean|switch|turn|click|press|read|raise|lower|increase|decrease|email|expect|close|execute|go|order|join|login|reinstall)$/i;
const TO_DO = /^(todo|tbd|tba|fixme|xxx)\b(?![.=/])/i;
const PLACEHOLDER =
  /^(n\/?a|n\.a|none|nothing|manual|manually|pending|unknown|-+|\?+|\.\.\.|x|done|ok|okay|yes|no|see above|as above)(\s*[.!?:(].*)?$/i;
const INVISIBLE = /[\u00a0\u00ad\u2000-\u200f\u2028-\u202f\u205f-\u206f\u3000\ufeff]/;
/** Matches typographic characters that word processors insert, such as dashes, curly quotes and arrows. */
const TYPESET = /[\u2010-\u2015\u2018-\u201f\u2026\u2192\u2713\u2714\u00ab\u00bb]/;
/** Matches words that indicate a sentence even when they follow a program's name, unless they are quoted. */
const SPOKEN = /^(returns|shows|works|responds|should|please|needed|and|then|if)$/;
/** Matches status words that people write instead of a check, such as "works" or "green". */
const REPORTS =
  /^(works|working|fine|good|green|healthy|idem|ditto|passed|success|successful|monitoring|visual|email)$/i;
const STATUS_WORDS =
  /^(\w{2,}(ed|ly)|open|ready|green|red|healthy|ok|fine|good|correct|active|running|present|missing|empty|low|high|normal|inspection|review|alerts|errors|issues|problems)$/i;
const SEARCHES = /^([a-z]*grep|rg|ag|find|locate|tcpdump|tshark|ngrep|expr|xargs|sudo|env)$/;
/** Matches programs whose operands are paths or numbers, never plain words. */
const WANTS_PATHS = /^(install|kill|mount|umount|patch|split|link|shred|truncate|renice)$/;
/** Matches commands whose operands may legitimately form a sentence. */
const SPEAKS =
  /^(echo|printf|logger|wall|say|:|export|local|readonly|unset|declare|test|\[|\[\[|if|for|while|until|case)$/;
/** Matches commands whose syntax includes words such as "to", "in" and "on". */
const HAS_LINKING =
  /^(ip|ufw|tc|nft|apt|apt-get|git|at|tmux|iptables|firewall-cmd|systemctl|docker|kubectl|npm|psql|mysql|virsh|pcs|crm|tar|zfs|lvs)$/;

/**
 * Matches quoted text and escaped characters. An apostrophe inside a word, as in "don't", does not open a quote, but
 * one after an option does, as in -F','.
 */
const QUOTED = /\\.|(?<!(?:^|\s)\p{L}+)'[^']*'|"(?:\\.|[^"\\])*"/gsu;

const SENTENCE_ADVICE = {
  reason: "the step is a sentence, not a command",
  hint: "specify a command, or record manual work with `rollcall node claim`",
};

/**
 * Returns a verdict if a step is natural language rather than a command. It uses word lists, because the shell parser
 * accepts both.
 */
export function detectProse(step: string): StepJudgement | undefined {
  const text = step.trim();
  // Quoted text and comments may contain anything, so they are removed first.
  const bare = text.replace(QUOTED, (part) => (part.startsWith("\\") ? part : ' "" ')).replace(/(^|\s)#.*$/gm, "");
  const odd = INVISIBLE.exec(text) ?? TYPESET.exec(bare);
  if (odd !== null) {
    const code = odd[0].codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0");
    return stepJudgement("prose", {
      reason: `the step contains U+${code}, an invisible or typographic character`,
      hint: "remove the character, or replace it with its ASCII equivalent",
    });
  }

  const advice = pastedText(text) ?? (isSentence(bare) ? SENTENCE_ADVICE : undefined);
  return advice && stepJudgement("prose", advice);
}

function pastedText(text: string): typeof SENTENCE_ADVICE | undefined {
  if (TO_DO.test(text) || PLACEHOLDER.test(text))
    return { reason: "the step is a placeholder", hint: "specify a command" };
  if (/^https?:\/\/\S+$/.test(text))
    return { reason: "the step is a URL, not a command", hint: "specify the command to run on the node" };
  if (/^([-*•]|\d+[.)]|\[[ xX]\])\s+[^\s-]/.test(text))
    return { reason: "the step is a list item", hint: "specify only the command, without the surrounding syntax" };

  if (/^\{?["']?\w+["']?:$/.test(text.split(/\s/)[0] ?? ""))
    return {
      reason: "the step is a YAML or JSON fragment",
      hint: "specify only the command, without the surrounding syntax",
    };
  return undefined;
}

/** The words of a step's first command, without trailing punctuation. */
interface Words {
  readonly head: string;
  readonly rest: readonly string[];
  /** The words that consist only of letters. */
  readonly plain: readonly string[];
  /** True if any word is an option, an assignment, a variable or a redirection. */
  readonly technical: boolean;
}

function isSentence(bare: string): boolean {
  const line = bare.split("\n").find((candidate) => candidate.trim() !== "") ?? "";
  const first = line.split(/&&|\|\||[;|]/)[0]?.trim() ?? "";
  if (/\s[-=]>\s/.test(bare)) return true;

  const [head, ...rest] = first
    .replace(/^sudo\s+(?!-)/, "")
    .split(/\s+/)
    .map((word) => word.replace(/(?<![,.:!?])[,.:!?]+$/, ""))
    .filter(Boolean);
  if (head === undefined || /^[\w-]*\(\)|^[({!]|[=$]/.test(head)) return false;

  const plain = rest.filter(isPlain);
  const technical = rest.some((word) => /^--?\w|[=$"<>]/.test(word));
  const words: Words = { head, rest, plain, technical };
  if (isForeign(words, first)) return true;
  if (takesFreeText(words, bare)) return false;
  return isProgram(head) ? isSentenceAboutProgram(words) : isPlainSentence(words);
}

const isProgram = (head: string): boolean =>
  findKnownProgram(head.replace(/^.*\//, "")) !== undefined ||
  isBuiltin(head) ||
  isBashOnlyBuiltin(head) ||
  /^[A-Z][a-z]+-[A-Z]/.test(head); // This matches a PowerShell cmdlet.
const isPlain = (word: string): boolean => /^[\p{L}'’][\p{L}'’-]*$/u.test(word);
const isAscii = (text: string): boolean => [...text].every((letter) => letter < "\u0080");

function isForeign({ head, plain, technical }: Words, first: string): boolean {
  return !isAscii(head) || (!isProgram(head) && !technical && !isAscii(first) && plain.length > 0);
}

function takesFreeText({ head, rest }: Words, bare: string): boolean {
  if (!SPEAKS.test(head)) return false;
  if (head === "if") return /;|\n/.test(bare);
  return head !== "test" || !/^(that|the|if|whether)$/.test(rest[0] ?? "");
}

/** Counts the words that are typical of sentences. "a" counts only before another word, since it may be a name. */
function sentenceWords({ head, rest }: Words): number {
  const words = [head, ...rest];
  return words.filter((word, at) => {
    if (!SENTENCE.test(word)) return false;
    return /^an?$/i.test(word) ? /^[a-z]{3,}$/i.test(words[at + 1] ?? "") : at > 0 || word.length > 1;
  }).length;
}

const mostlyPlain = ({ plain, rest }: Words): boolean => plain.length >= 2 && plain.length >= rest.length / 2;
const allPlain = ({ plain, rest }: Words): boolean => plain.length === rest.length;
const hasLinking = ({ rest }: Words): boolean => rest.slice(0, -1).some((word) => LINKING.test(word));

/**
 * Returns whether words that start with a program's name are really a sentence, such as "curl returns 200" or "reboot
 * if needed".
 */
function isSentenceAboutProgram(words: Words): boolean {
  const { head, rest, plain, technical } = words;
  const sentence = sentenceWords(words);
  if (technical && sentence < 2) return false;
  if (PREDICATE_WORDS.test(rest[0] ?? "")) return true;
  if (rest.some((word) => SPOKEN.test(word)) && !HAS_LINKING.test(head) && !SEARCHES.test(head)) return true;
  if (WANTS_PATHS.test(head) && rest.length > 0 && allPlain(words)) return true;
  if (sentence > 0 && mostlyPlain(words)) return true;
  return hasLinking(words) && plain.length >= 3 && allPlain(words) && !HAS_LINKING.test(head);
}

/** Returns whether words that do not start with a known program are a sentence. */
function isPlainSentence(words: Words): boolean {
  const { head, rest, technical } = words;
  const capital = /^[A-Z][a-z]+$/.test(head);
  if (rest.length === 0) return capital || INSTRUCTION_WORDS.test(head) || REPORTS.test(head);
  if (rest.every((word) => word === '""')) return capital || /^(run|execute|type|enter|use|call|do)$/i.test(head);

  const sentence = sentenceWords(words);
  if (capital && rest.some((word) => SPOKEN.test(word))) return true;
  if (technical && sentence < 2) return false;
  if (capital || INSTRUCTION_WORDS.test(head) || PREDICATE_WORDS.test(rest[0] ?? "")) return true;
  if ((sentence > 0 || hasLinking(words)) && mostlyPlain(words)) return true;
  if (allPlain(words) && (SENTENCE.test(head) || LINKING.test(head))) return true;

  // Plain words and numbers that end in a status, as in "backup finished" or "port 443 open", are a sentence.
  const spoken = rest.every((word) => isPlain(word) || /^\d+%?$/.test(word));
  return spoken && STATUS_WORDS.test(rest.at(-1) ?? "");
}
