import { withOutput } from "../../world/evaluation.ts";
import { UNKNOWN_CONSTANT_VALUE } from "../../world/value.ts";
import { markHanging, recordNodeRead, withStatus } from "../../world/world.ts";
import { hasOption } from "../arguments.ts";
import {
  evaluateAsChange,
  evaluateAsQuery,
  type ProgramBehaviour,
  type ProgramCall,
  programOutputOf,
} from "../call.ts";
import { markFailedOutputUsed } from "./filters.ts";
import { listingBehaviour } from "./plain-behaviours.ts";

const CHANGES_DATA =
  /\b(insert|update|delete|create|drop|alter|grant|revoke|truncate|set\s+(global|persist)|flush|vacuum|reindex|analyze|optimize|purge|kill|reload_conf|pg_reload_conf|pg_terminate_backend|insertOne|updateOne|deleteMany|createUser|dropDatabase|createIndex)\b/i;
const ASKS_ROWS = /\b(from|where|show|like|pragma|describe)\b|^\s*\\d/i;
const NO_ROWS = {
  reason: "the client exits 0 even when the query returns no rows",
  hint: "test the result, for example with `| grep -qx 1`",
};

/** Models database clients, such as `psql -c QUERY`, `mysql -e QUERY` and `sqlite3 FILE QUERY`. */
const sql: ProgramBehaviour = (call) => {
  const { args, operands, name, scope, world } = call;
  const given = args.flatMap((arg, at) => {
    if (/^(-[a-zA-Z]*[ecQq]|--execute|--command|--eval|--query)$/.test(arg)) return args[at + 1] ?? "";
    return /^--(execute|command|eval|query)=/.test(arg) ? arg : [];
  });

  const { input } = scope;
  const query = [...given, ...(name === "sqlite3" ? operands.slice(1) : []), input?.text ?? ""].join(" ");
  if (hasOption(call, "-l", "--list")) return listingBehaviour(call);
  if ((input !== undefined && input.text === undefined) || hasOption(call, "-f", "--file"))
    return evaluateAsChange({ ...call, world: markFailedOutputUsed(world, input) });
  if (CHANGES_DATA.test(query)) return evaluateAsChange(call);

  return evaluateAsQuery(
    call,
    "weak",
    ASKS_ROWS.test(query) ? NO_ROWS : { reason: "the step proves only that the database responds", hint: NO_ROWS.hint },
  );
};

const logs: ProgramBehaviour = (call) => {
  if (!hasOption(call, "-f", "--follow"))
    return evaluateAsQuery(call, "weak", {
      reason: "the step proves only that the logs can be read",
      hint: "test for an expected line with `| grep -q TEXT`",
    });
  return call.scope.bounded ? evaluateAsQuery(call) : [markHanging(call.world, "`logs -f` never exits", "remove `-f`")];
};

/** Models `kubectl get`, which fails for a missing named object but always succeeds when it lists a kind. */
const kubernetesGet: ProgramBehaviour = (call) => {
  const { args, operands } = call;
  if (args.some((arg) => arg.startsWith("--raw"))) return evaluateAsQuery(call);
  const named = operands.slice(1).filter((operand) => !operand.includes(","));
  const isSpecific = named.length > 1 || named[0]?.includes("/") === true;
  if (!isSpecific || hasOption(call, "--ignore-not-found")) return listingBehaviour(call);
  return evaluateAsQuery(call, "weak", {
    reason: "the command exits 0 whenever the object exists",
    hint: "test the object's state",
  });
};

const certificate: ProgramBehaviour = (call) => {
  if (call.args.some((arg) => /^-check(end|host|ip|email)$/.test(arg))) return evaluateAsQuery(call);
  return evaluateAsQuery(call, "weak", {
    reason: "the command prints the certificate without checking it",
    hint: "add `-checkend SECONDS`",
  });
};

const tmuxSession: ProgramBehaviour = (call) => {
  const target = call.args[call.args.indexOf("-t") + 1] ?? "";
  if (!call.args.includes("-t") || target.startsWith("=")) return evaluateAsQuery(call);
  return evaluateAsQuery(call, "weak", { reason: "`-t NAME` also matches longer names", hint: "use `-t =NAME`" });
};

const gitDiff: ProgramBehaviour = (call) =>
  hasOption(call, "--quiet", "--exit-code", "--check")
    ? evaluateAsQuery(call)
    : listingBehaviour({
        ...call,
        advice: { reason: "`git diff` exits 0 even when files differ", hint: "add `--quiet`" },
      });

/** Models a program that generates a key or random bytes. It changes the node only if it writes to a file. */
const generates: ProgramBehaviour = (call) =>
  hasOption(call, "-out", "-keyout")
    ? evaluateAsChange(call)
    : [withOutput(withStatus(call.world, 0), { text: undefined, source: "environment", filled: true })];

/** Models a compressor, which changes the files that it is given and otherwise acts as a filter. */
const packs: ProgramBehaviour = (call) => {
  if (call.operands.some((operand) => operand !== "-")) return evaluateAsChange(call);
  return [withOutput(recordNodeRead(withStatus(call.world, 0), call.line), programOutputOf(call))];
};

/** Models gpg, which changes the files that it is given and otherwise fails on empty input. */
const decodes: ProgramBehaviour = (call) => {
  if (call.operands.length > 0) return evaluateAsChange(call);
  const { input } = call.scope;
  return evaluateAsQuery(call, input === undefined || input.source === "constant" ? "environment" : "fact");
};

/** Models `expr`, whose result depends only on its arguments. */
const expression: ProgramBehaviour = (call) =>
  call.words.every((word) => word.text !== undefined)
    ? [withOutput(withStatus(call.world, 0), UNKNOWN_CONSTANT_VALUE)]
    : evaluateAsQuery(call);

/** Models a command such as `ip link show eth0`, whose success shows only that the object exists. */
const exists: ProgramBehaviour = (call) =>
  evaluateAsQuery(call, "weak", {
    reason: "the step proves only that the object exists",
    hint: "test the object's state, for example with `| grep -q UP`",
  });

const pings: ProgramBehaviour = (call: ProgramCall) =>
  call.scope.bounded
    ? evaluateAsQuery(call)
    : [markHanging(call.world, "`ping` never exits without a count", "add `-c 1`")];

export const PROGRAM_SPECIFIC_BEHAVIOURS: Readonly<Record<string, ProgramBehaviour>> = {
  sql,
  logs,
  "kubernetes-get": kubernetesGet,
  certificate,
  "tmux-session": tmuxSession,
  "git-diff": gitDiff,
  generates,
  packs,
  decodes,
  exists,
  expression,
  pings,
};
