import { printing } from "../../world/evaluation.ts";
import { SOME_TEXT } from "../../world/value.ts";
import { hangs, reading, withStatus } from "../../world/world.ts";
import { hasOption } from "../arguments.ts";
import { asks, type Behaviour, type Call, changes, outputOf } from "../call.ts";
import { usingLostOutput } from "./filters.ts";
import { listing } from "./plain-behaviours.ts";

const CHANGES_DATA =
  /\b(insert|update|delete|create|drop|alter|grant|revoke|truncate|set\s+(global|persist)|flush|vacuum|reindex|analyze|optimize|purge|kill|reload_conf|pg_reload_conf|pg_terminate_backend|insertOne|updateOne|deleteMany|createUser|dropDatabase|createIndex)\b/i;
const ASKS_ROWS = /\b(from|where|show|like|pragma|describe)\b|^\s*\\d/i;
const NO_ROWS = { reason: "a query without rows exits 0 too", hint: "compare the answer, such as with | grep -qx 1" };

/** Models database clients, such as `psql -c QUERY`, `mysql -e QUERY` and `sqlite3 FILE QUERY`. */
const sql: Behaviour = (call) => {
  const { args, operands, name, scope, world } = call;
  const given = args.flatMap((arg, at) => {
    if (/^(-[a-zA-Z]*[ecQq]|--execute|--command|--eval|--query)$/.test(arg)) return args[at + 1] ?? "";
    return /^--(execute|command|eval|query)=/.test(arg) ? arg : [];
  });
  const { input } = scope;
  const query = [...given, ...(name === "sqlite3" ? operands.slice(1) : []), input?.text ?? ""].join(" ");
  if (hasOption(call, "-l", "--list")) return listing(call);
  if ((input !== undefined && input.text === undefined) || hasOption(call, "-f", "--file"))
    return changes({ ...call, world: usingLostOutput(world, input) });
  if (CHANGES_DATA.test(query)) return changes(call);
  return asks(
    call,
    "weak",
    ASKS_ROWS.test(query) ? NO_ROWS : { reason: "it proves only that the database answers", hint: NO_ROWS.hint },
  );
};

const logs: Behaviour = (call) => {
  if (!hasOption(call, "-f", "--follow"))
    return asks(call, "weak", {
      reason: "it proves only that the logs can be read",
      hint: "look for a line with | grep -q TEXT",
    });
  return call.scope.bounded ? asks(call) : [hangs(call.world, "logs -f does not end", "leave out -f")];
};

/** Models `kubectl get`, which fails for a missing named object but always succeeds when it lists a kind. */
const kubernetesGet: Behaviour = (call) => {
  const { args, operands } = call;
  if (args.some((arg) => arg.startsWith("--raw"))) return asks(call);
  const named = operands.slice(1).filter((operand) => !operand.includes(","));
  const one = named.length > 1 || named[0]?.includes("/") === true;
  if (!one || hasOption(call, "--ignore-not-found")) return listing(call);
  return asks(call, "weak", { reason: "it exits 0 as soon as the object exists", hint: "compare its state" });
};

const certificate: Behaviour = (call) => {
  if (call.args.some((arg) => /^-check(end|host|ip|email)$/.test(arg))) return asks(call);
  return asks(call, "weak", {
    reason: "it prints the certificate and compares nothing",
    hint: "add -checkend SECONDS",
  });
};

const tmuxSession: Behaviour = (call) => {
  const target = call.args[call.args.indexOf("-t") + 1] ?? "";
  if (!call.args.includes("-t") || target.startsWith("=")) return asks(call);
  return asks(call, "weak", { reason: "-t NAME also fits longer names", hint: "write -t =NAME" });
};

const gitDiff: Behaviour = (call) =>
  hasOption(call, "--quiet", "--exit-code", "--check")
    ? asks(call)
    : listing({ ...call, advice: { reason: "git diff exits 0 when files differ", hint: "add --quiet" } });

/** Models a program that generates a key or random bytes. It changes the node only if it writes to a file. */
const generates: Behaviour = (call) =>
  hasOption(call, "-out", "-keyout")
    ? changes(call)
    : [printing(withStatus(call.world, 0), { text: undefined, source: "environment", filled: true })];

/** Models a compressor, which changes the files that it is given and otherwise acts as a filter. */
const packs: Behaviour = (call) => {
  if (call.operands.some((operand) => operand !== "-")) return changes(call);
  return [printing(reading(withStatus(call.world, 0), call.line), outputOf(call))];
};

/** Models gpg, which changes the files that it is given and otherwise fails on empty input. */
const decodes: Behaviour = (call) => {
  if (call.operands.length > 0) return changes(call);
  const { input } = call.scope;
  return asks(call, input === undefined || input.source === "constant" ? "environment" : "fact");
};

/** Models `expr`, whose result depends only on its arguments. */
const expression: Behaviour = (call) =>
  call.words.every((word) => word.text !== undefined) ? [printing(withStatus(call.world, 0), SOME_TEXT)] : asks(call);

/** Models a command such as `ip link show eth0`, whose success shows only that the object exists. */
const exists: Behaviour = (call) =>
  asks(call, "weak", {
    reason: "it proves only that the thing exists",
    hint: "compare its state, such as with | grep -q UP",
  });

const pings: Behaviour = (call: Call) =>
  call.scope.bounded ? asks(call) : [hangs(call.world, "ping goes on for ever", "add -c 1")];

export const PARTICULAR: Readonly<Record<string, Behaviour>> = {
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
