import * as z from "zod";
import { readPublicKey } from "../../../kit/ssh/public-key.ts";
import { decodePlainText, withoutByteOrderMark } from "../../../kit/text.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { account, hostAddress, name, port, text } from "../../../model/scalar.ts";
import { type InventoryReader, isJsonObject, type ListEntry, type ListProblem } from "./list-entry.ts";
import type { ListedNode } from "./listed-node.ts";

export interface NodeList {
  readonly nodes: readonly ListedNode[];
  /** The hosts of an Ansible inventory that are not reached over SSH. */
  readonly skipped: readonly string[];
  /** The names of an inventory's variables that no node gets. Their values may be decrypted secrets. */
  readonly ignoredVariables: readonly string[];
}

const SHAPE = 'It must be { "web-01": { "address": "…" }, … }, or the output of ansible-inventory --list.';
const CHECK_PRODUCER = "Run the command before the | alone, and see why it fails.";
const MAX_PROBLEMS = 10;
const DEFAULT_CLASS = "server";

/** OpenTofu prints numbers and booleans without quotes. */
const asText = z.union([z.string(), z.number(), z.boolean()], "must be text").transform(String);

const hostKey = z.string("must be text").transform((line, context) => {
  const [, type, base64 = ""] = /^\s*(\S+)[ \t]+(\S+)[^\n]*\s*$/.exec(line) ?? [];
  const key = readPublicKey(base64);
  if (key !== undefined && key.type === type && isCompleteKey(atob(key.base64))) return key;
  context.addIssue({ code: "custom", message: "must be a public key such as ssh-ed25519 AAAA…" });
  return z.NEVER;
});

const entrySchema = z.strictObject(
  {
    address: z.string("is missing").pipe(hostAddress),
    class: asText.pipe(name).nullish(),
    labels: z.record(z.string(), asText.pipe(text).nullable(), "must be a map").nullish(),
    host_key: z.preprocess((keys) => [keys ?? []].flat(), z.array(hostKey)),
    port: asText.pipe(port).transform(String).nullish(),
    user: asText.pipe(account).nullish(),
    become: z.enum(["sudo", "none"], "must be sudo or none").nullish(),
    jump: asText.pipe(name).nullish(),
  },
  { error: ({ code }) => (code === "invalid_type" ? "must be a map with an address" : undefined) },
);

/** Parses the input of `node sync`. */
export function readNodeList(input: Uint8Array, readInventory: InventoryReader): NodeList | ListProblem {
  const parsed = parseObject(input);
  if ("message" in parsed) return parsed;

  const { value } = parsed;
  // No node can be called `_meta`.
  const read =
    "_meta" in value ? readInventory(value) : { entries: entriesOf(value), skipped: [], ignoredVariables: [] };
  if ("message" in read) return read;

  if (read.entries.length === 0)
    return {
      message: "the input lists no nodes",
      hint: `${CHECK_PRODUCER} To remove the last nodes of a source, run: ${formatCommand("node remove", "NAME")}`,
    };

  const results = read.entries.map(readEntry);
  const problems = results.flatMap((result) => ("problems" in result ? result.problems : []));
  if (problems.length === 0)
    return {
      nodes: results.flatMap((result) => ("problems" in result ? [] : result)),
      skipped: read.skipped,
      ignoredVariables: read.ignoredVariables,
    };

  const more = problems.length > MAX_PROBLEMS ? [`and ${problems.length - MAX_PROBLEMS} more`] : [];
  return {
    message: ["the input has errors:", ...problems.slice(0, MAX_PROBLEMS), ...more].join("\n  "),
    hint: `Correct them where the list is made. A node's keys are ${Object.keys(entrySchema.shape).join(", ")}.`,
  };
}

function parseObject(input: Uint8Array): { readonly value: Readonly<Record<string, unknown>> } | ListProblem {
  const text = decodePlainText(input);
  if (text === undefined) return { message: "the input is not UTF-8 text", hint: "Save it as UTF-8, or use a pipe." };

  const json = withoutByteOrderMark(text);
  if (json.trim() === "") return { message: "the input is empty", hint: CHECK_PRODUCER };

  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch (error) {
    return syntaxProblem(json, (error as Error).message);
  }
  if (!isJsonObject(value)) return { message: "the input is not a JSON object", hint: SHAPE };

  const outputs = Object.keys(value).filter((key) => isJsonObject(value[key]) && "sensitive" in value[key]);
  if (outputs.length === 0) return { value };

  return {
    message: "the input has all outputs of OpenTofu or Terraform",
    hint: `Name the one with the nodes, as in: tofu output -json ${outputs.includes("nodes") ? "nodes" : outputs[0]}`,
  };
}

/** The parser's own message is not shown, because it quotes the input, and inventories hold passwords. */
function syntaxProblem(json: string, message: string): ListProblem {
  const position = /position (\d+)/.exec(message)?.[1];
  if (message.includes("end of JSON") || Number(position) >= json.trimEnd().length)
    return { message: "the input is truncated: it ends in the middle of its JSON", hint: CHECK_PRODUCER };
  const place = position === undefined ? "" : ` in line ${json.slice(0, Number(position)).split("\n").length}`;
  return { message: `the input is not valid JSON${place}`, hint: SHAPE };
}

function entriesOf(value: Readonly<Record<string, unknown>>): readonly ListEntry[] {
  return Object.entries(value).map(([node, fields]) => ({ name: node, fields }));
}

function readEntry(entry: ListEntry): ListedNode | { readonly problems: readonly string[] } {
  const { data, error } = entrySchema.safeParse(entry.fields);
  const nameProblems = (written: string, what: string): readonly string[] =>
    name.safeParse(written).error?.issues.map(({ message }) => `${entry.name}: ${what} ${message}`) ?? [];
  const problems = [
    ...nameProblems(entry.name, "the name"),
    ...Object.keys(data?.labels ?? {}).flatMap((label) => nameProblems(label, `the label ${label}`)),
    ...(error?.issues ?? []).map((issue) => `${entry.name}: ${describeIssue(issue)}`),
  ];
  if (data === undefined || problems.length > 0) return { problems };

  const labels = Object.entries(data.labels ?? {}).filter((label): label is [string, string] => label[1] !== null);
  return {
    name: entry.name,
    keys: {
      class: data.class ?? undefined,
      address: data.address,
      port: data.port ?? undefined,
      user: data.user ?? undefined,
      become: data.become ?? undefined,
      jump: data.jump ?? undefined,
    },
    defaultClass: entry.defaultClass ?? DEFAULT_CLASS,
    labels: data.labels ? new Map(labels) : null,
    hostKeys: data.host_key,
  };
}

function describeIssue(issue: z.core.$ZodIssue): string {
  if (issue.code === "unrecognized_keys") return `unknown key ${issue.keys.join(", ")}`;
  return [issue.path.filter((step) => typeof step === "string").join("."), issue.message].join(" ").trim();
}

/** A key is at least two fields that each start with their length, so a key that was cut off does not add up. */
function isCompleteKey(wire: string): boolean {
  let at = 0;
  let fields = 0;
  for (; at + 4 <= wire.length; fields++)
    at += 4 + [...wire.slice(at, at + 4)].reduce((length, byte) => length * 256 + byte.charCodeAt(0), 0);
  return at === wire.length && fields >= 2;
}
