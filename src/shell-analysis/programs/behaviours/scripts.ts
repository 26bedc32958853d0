import { withOutput } from "../../world/evaluation.ts";
import { NODE_DEPENDENT_VALUE, UNKNOWN_CONSTANT_VALUE } from "../../world/value.ts";
import { markHanging, recordNodeRead, type ShellExecution, withStatus } from "../../world/world.ts";
import {
  evaluateAsChange,
  evaluateAsQuery,
  evaluateAsUnknown,
  type ProgramBehaviour,
  type ProgramCall,
} from "../call.ts";
import { guessBehaviour } from "../classify.ts";

/**
 * Models inline programs such as `python3 -c TEXT` and `node -e TEXT`. They are not interpreted: the functions that
 * they call indicate whether they read or change the node.
 */
export const inlineScriptBehaviour: ProgramBehaviour = (call) => {
  const { name, args, words, scope, world } = call;
  const edits = /^(perl|ruby)$/.test(name) && args.some((arg) => /^-\w*i/.test(arg) && !/^-[MI]/.test(arg));
  if (edits) return evaluateAsChange(call);
  if (name === "php" && /^-[imv]$/.test(args[0] ?? ""))
    return [withOutput(recordNodeRead(withStatus(world, 0), call.line), NODE_DEPENDENT_VALUE)];
  if (checksOnly(call)) return evaluateAsQuery(call);

  const at = args.findIndex(
    (arg) => /^-[a-zA-Z]*[cer]$|^--(eval|print)$/.test(arg) || (arg === "-p" && /^node/.test(name)),
  );
  if (at < 0 && scope.input?.text === undefined) return scriptFile(call);

  const code = at >= 0 ? words[at + 1] : scope.input;
  if (code?.text === undefined) return evaluateAsQuery(call);

  // `perl -ne TEXT FILE` runs the program for each line, so its exit status depends on the file.
  const readsLines = /^(perl|ruby)$/.test(name) && args.some((arg) => /^-\w*[np]\w*$/.test(arg));
  return readsLines && ENDS_BY_ITSELF.test(code.text) ? evaluateAsQuery(call) : programText(call, code.text);
};

/** Returns whether a call only checks syntax (`perl -c FILE`) or loads a module (`perl -MName -e 1`). */
function checksOnly({ name, args }: ProgramCall): boolean {
  if (!/^(perl|ruby|php)$/.test(name)) return false;
  return /^-[cl]$/.test(args[0] ?? "") || args.some((arg) => /^-[Mr]\w/.test(arg));
}

const NOT_READ = {
  reason: "rollcall does not analyze the script, and relies on its exit status to reflect the node's state",
  hint: "make the script exit non-zero when the node is not in the expected state",
};

function scriptFile(call: ProgramCall): ShellExecution[] {
  const { args, operands, world } = call;
  const module = args[args.indexOf("-m") + 1];
  if (args.includes("-m")) {
    if (module === "http.server")
      return [markHanging(world, "a server runs until it is stopped", "run the server as a service")];
    if (/^(pip|venv|ensurepip)$/.test(module ?? "")) return pythonPackages(call, module === "pip");
    return /^(json\.tool|py_compile|unittest|pytest)$/.test(module ?? "")
      ? evaluateAsQuery(call)
      : evaluateAsUnknown(call, NOT_READ);
  }

  const [file, ...words] = operands;
  if (file === undefined) return [withStatus(world, 0)];
  // The script's arguments may reveal a change, as in `python3 manage.py migrate`.
  return guessBehaviour({ args: words }) === "changes" ? evaluateAsChange(call) : evaluateAsUnknown(call, NOT_READ);
}

function pythonPackages(call: ProgramCall, isPip: boolean): ShellExecution[] {
  if (!isPip) return evaluateAsChange(call);
  const { scope, words, args } = call;
  const [first] = words;
  if (first === undefined) return evaluateAsChange(call);
  return scope.evaluator.command(
    [{ text: "pip", source: "constant" }, ...words.slice(args.indexOf("pip") + 1)],
    call.world,
    scope,
  );
}

const WRITES =
  /\b(write|unlink|remove|rmtree|mkdir|makedirs|rename|chmod|chown|copy|copyfile|symlink|writeFileSync|unlinkSync|mkdirSync|write_text|execSync|os\.system)\b/;
const WRITES_WHERE = /open|os\.|fs\.|shutil|Path|unlink|File|system|Sync/;
const READS =
  /\b(open|urlopen|connect\w*|stat|exists|isfile|isdir|is_file|requests?|httpx|http|fetch|get|readFile\w*|existsSync|subprocess|\w*Socket\w*|popen|check_output|check_call|socket|environ|platform|getpwnam|file_get_contents|fsockopen|Net|IO|File|getaddrinfo|gethostbyname|disk_usage|version_info)\b|-[efdrsx]\s+["$]/;
const ENDS_BY_ITSELF = /\b(exit|die|abort|raise)\b/;
/** Matches an exit status that depends on a function call, as in `exit(extension_loaded("redis") ? 0 : 1)`. */
const EXIT_BY_CALL = /\bexit\s*\(?\s*!?\s*(?!(?:int|len|bool|str|not)\b)[a-z]\w*\s*\(/i;
const COMES_WITH_LANGUAGE =
  /^(node:.*|sys|os|time|date|json|yaml|re|math|datetime|strict|warnings|socket|url|urllib(\.request)?|https?|http\.client|net|net\/http|open-uri|subprocess|child_process|path|pathlib|platform|shutil|fileutils|fs|util|crypto|dns|tls)$/;

/** Matches calls to functions that return false instead of raising an error. */
const ANSWERS = /\b(?:os\.path\.(?:exists|isfile|isdir)|(?:fs\.)?existsSync)\s*\(/g;
/** Matches code that can end a program with a failure. */
const ENDS = new RegExp(`\\b(?:exit|_exit|assert|raise|die|throw|exitCode)\\b|${READS.source}`);
const RESULT_IGNORED = {
  reason: "the program tests a condition, but exits 0 regardless of the result",
  hint: "set the exit status from the result: sys.exit(not CONDITION)",
};

/** Classifies an inline program by the functions that it calls, ignoring its strings and comments. */
function programText(call: ProgramCall, text: string): ShellExecution[] {
  const { world, line } = call;
  const code = text.replace(/(["'])(?:\\.|(?!\1).)*\1/gs, '""').replace(/#.*$/gm, "");
  if (WRITES.test(code) && WRITES_WHERE.test(code) && !/std(out|err)\.write/.test(code)) return evaluateAsChange(call);
  if (/while\s*\(?\s*(1|True|true)\b/.test(code) && !/break|exit/.test(code))
    return [markHanging(world, "the program has an infinite loop", "limit the number of attempts")];

  if (READS.test(code) || EXIT_BY_CALL.test(code) || loadsModule(code, text)) {
    const swallowed =
      /except\b[^:]*:\s*pass\s*$/.test(code) || (/exit\(0\)\s*;?\s*$/.test(code) && /\bcatch\b|except/.test(code));
    const advice = {
      reason: "the program catches the error and exits 0",
      hint: "do not catch the error, or exit 1 in the error handler",
    };
    if (!swallowed && ANSWERS.test(code) && !ENDS.test(code.replace(ANSWERS, "")))
      return [withOutput(recordNodeRead(withStatus(world, 0, RESULT_IGNORED), line), NODE_DEPENDENT_VALUE)];
    return swallowed ? [recordNodeRead(withStatus(world, 0, advice), line)] : evaluateAsQuery(call);
  }

  const throws = /exit\s*\(?\s*[1-9]|\braise\b|\bdie\b|\bthrow\b/.test(code) && !/\bif\b|\?|\bunless\b/.test(code);
  return throws ? [withStatus(world, 1)] : [withOutput(withStatus(world, 0), UNKNOWN_CONSTANT_VALUE)];
}

function loadsModule(code: string, text: string): boolean {
  const required = [...text.matchAll(/\brequire\s*\(?\s*["']([^"']+)["']/g)];
  if (required.some(([, name = ""]) => !COMES_WITH_LANGUAGE.test(name))) return true;
  const imports = [...code.matchAll(/\b(?:import|from|require|use)\s+([\w.:, ]+)/g)];
  const names = imports.flatMap(([, list = ""]) => (list.split(/\s+import\b/)[0] ?? "").split(/[, ]+/));
  return names.some((name) => name !== "" && !COMES_WITH_LANGUAGE.test(name));
}
