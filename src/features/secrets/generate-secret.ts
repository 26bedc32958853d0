import { readDraft } from "../../desired/draft.ts";
import {
  fleetSlot,
  type GeneratedSecret,
  nodeSlots,
  publicVariable,
  type SecretSlot,
  storeGeneratedSecrets,
} from "../../desired/edit/generated-secrets.ts";
import { type EditRequest, isUndefinedVariable, NO_CHANGE } from "../../desired/edit/guarded-edit.ts";
import { FLEET_FILE } from "../../desired/layout.ts";
import { resolveNodeSelector } from "../../desired/parcels/targets.ts";
import { fileDiagnostic } from "../../desired/problem-at.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { abbreviateList } from "../../kit/text.ts";
import { formatCommand } from "../../model/next-step.ts";
import { SECRET_NAME } from "../../model/secret/managed-secret.ts";
import type { SecretType } from "../../model/secret/secret-type.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../output/result.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { editCommandResult, runEdit } from "../../workspace/edit-result.ts";
import { recipientsOf, type SecretPorts } from "./secret.ts";

export interface GenerateOptions {
  readonly name: string;
  readonly type: SecretType;
  /** A selector of the nodes that each get a value of their own. */
  readonly perNode: string | null;
  readonly rotate: boolean;
  readonly generation: number | null;
}

const VARIABLE_NAME = /^[A-Za-z]\w{0,39}$/;

/** Runs `secret generate`, which stores random values without showing them, and needs no private key. */
export async function runSecretGenerate(
  { repository, editor, cipher }: SecretPorts,
  options: GenerateOptions,
): Promise<CommandResult> {
  const { name, rotate, generation } = options;
  const files = await repository.workingTree();
  const slots = findSlots(files, options);
  if ("code" in slots) return refused(slots, EXIT.failed);

  const due = slots.filter(({ isFilled }) => rotate || !isFilled);
  const recipients = recipientsOf(files);
  const secrets = await Promise.all(
    due.map(async (slot): Promise<GeneratedSecret> => {
      const { value, publicHalf } = cipher.generateValue(options.type, slot.secret);
      return { ...slot, publicHalf, encrypted: await cipher.encrypt(value, recipients) };
    }),
  );

  const edit = (tree: DesiredFiles): EditRequest => {
    if (stableJson(findSlots(tree, options)) !== stableJson(slots)) {
      const problem = { code: "changed-meanwhile", message: "the secrets changed meanwhile", hint: "Run it again." };
      return { diagnostics: [fileDiagnostic(FLEET_FILE, problem)] };
    }
    return secrets.length === 0 ? NO_CHANGE : storeGeneratedSecrets(tree, name, secrets);
  };

  return runEdit(editor, { generation, tolerates: isUndefinedVariable }, edit, (outcome) => {
    const result = editCommandResult(outcome);
    if (!outcome.ok) return result;

    const kept = slots.filter((slot) => !due.includes(slot));
    return {
      ...result,
      document: {
        ...(result.document as object),
        generated: secrets.map(({ secret, node, publicHalf }) => ({ secret, node, public: publicHalf })),
        kept: kept.map(({ secret, node }) => ({ secret, node })),
      },
      text: (paint) => [...notes(options, secrets, kept), result.text(paint)].join("\n"),
    };
  });
}

function findSlots(files: DesiredFiles, { name, type, perNode }: GenerateOptions): readonly SecretSlot[] | Refusal {
  const isPair = type !== "password";
  const isVariable = isPair || perNode !== null;
  if (!(isVariable ? VARIABLE_NAME : SECRET_NAME).test(name))
    return {
      code: "invalid-value",
      message: `the argument cannot be the name of ${isVariable ? "a variable" : "a secret"}`,
      hint: isVariable ? "Use at most 40 letters, digits and _, with a letter first." : "Use letters, digits, _ and -.",
    };

  const slots = perNode === null ? [fleetSlot(files, name)] : selectSlots(files, name, perNode);
  if ("code" in slots || isPair || !slots.some(({ hasPublicHalf }) => hasPublicHalf)) return slots;

  return {
    code: "invalid-value",
    message: "this secret must be generated as a key pair, because a variable holds its public key",
    hint: "Add --type ssh or --type wireguard.",
  };
}

function selectSlots(files: DesiredFiles, name: string, selector: string): readonly SecretSlot[] | Refusal {
  const { fits, problem } = resolveNodeSelector(selector, readDraft(files));
  if (problem === null && fits.length > 0) return nodeSlots(files, name, fits);

  // The selector's own problem would quote it.
  const hint = `Check the selector, or add the nodes first. ${formatCommand("node list")} shows them.`;
  return { code: "unknown-target", message: "--per-node selects no node", hint };
}

function notes(
  { name, type, perNode }: GenerateOptions,
  secrets: readonly GeneratedSecret[],
  kept: readonly SecretSlot[],
): readonly string[] {
  const owners = abbreviateList(kept.flatMap(({ node }) => node ?? []));
  const reference = perNode === null ? `{ secret_ref: "age:${name}" }` : `the variable ${name}`;
  const publicHalf = secrets[0]?.publicHalf ? `, and its public half as the variable ${publicVariable(name)}` : "";
  const splits = type === "wireguard" ? "A mesh splits between the waves" : "Nodes disagree about the value";
  return [
    ...(kept.length === 0 ? [] : [`Kept the existing ${name}${owners && ` of ${owners}`}. Only --rotate replaces it.`]),
    ...(secrets.length === 0 ? [] : [`Roles read it as ${reference}${publicHalf}.`]),
    ...(secrets.some(({ isFilled }) => isFilled) ? [`Warning: ${splits} until every node has the new one.`] : []),
  ];
}
