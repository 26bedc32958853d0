import { type ObservedNode, validateObservation } from "../../engine/node/observe-node.ts";
import { whyFileWithheld } from "../../engine/node/program-output.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { decodePlainText } from "../../kit/text.ts";
import { ACCOUNT_FILES, privateGroupOf } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { withoutPrivateKeys } from "../../model/secret/private-keys.ts";
import { secretInText } from "../../model/secret/secret-in-text.ts";
import { mayHoldSecrets } from "../../plan/drift/comparable-content.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { secretHistoryPath } from "../../plan/drift/secret-history.ts";
import { findStackUse } from "../../plan/keep/file-context.ts";
import {
  describeOtherWriter,
  directoriesFromRoot,
  type KeepRefusal,
  type KeptFile,
  refuseFile,
} from "../../plan/keep/keep-refusals.ts";
import type { ManualChange } from "../../plan/keep/manual-change.ts";

const UNREAD: KeepRefusal = { code: "keep-unsupported", why: "it could not be read, or changed in the meantime" };
const secret = (why: string): KeepRefusal => ({ code: "keep-secret", why });

export interface EditedFile {
  /** Null if only its attributes differ. */
  readonly text: string | null;
  /** Set if the edit need not be an administrator's, so that a person has to confirm the text. */
  readonly otherWriter?: string | null;
}

/**
 * Checks that an edited file may enter the repository, and reads it.
 * Content leaves the node only after every check that does not need it.
 */
export async function readEditedFile(
  observed: ObservedNode,
  { resource, item }: DriftEntry,
  change: ManualChange,
  run: RunContext,
): Promise<EditedFile | KeepRefusal> {
  const { work, facts } = observed;
  const path = String(item.declared.path);
  const found = facts.paths.get(path)?.found;
  const query = async (queries: Partial<typeof NO_QUERIES>): Promise<NodeFacts | null> => {
    const answer = validateObservation(work, await run.transport.observe(work.target, { ...NO_QUERIES, ...queries }));
    return answer.kind === "observed" ? answer.facts : null;
  };
  if (mayHoldSecrets(resource, path, facts)) return secret("it holds a secret, or has held one");

  const above = directoriesFromRoot(path);
  const history = secretHistoryPath(path);
  const around = await query({
    paths: [...above, history].map((parent) => ({ path: parent, hash: false, entries: false })),
    texts: ACCOUNT_FILES,
  });
  if (around === null || !found) return UNREAD;
  if (around.paths.get(history)?.found) return secret("it has held a secret");

  const directories = new Map(above.map((parent) => [parent, around.paths.get(parent)?.found ?? null]));
  const file: KeptFile = {
    ...findStackUse(
      path,
      work.everyRole.flatMap(({ resources }) => resources),
    ),
    login: work.target.user,
    privateGroup: privateGroupOf(work.target.user, around),
    path,
    found,
    declaredMode: String(item.declared.mode ?? found.mode),
    change,
    directories,
  };
  const refusal = refuseFile(file);
  if (refusal !== null || !change.has("content")) return refusal ?? { text: null };

  const bytes = (await query({ texts: [path] }))?.texts.get(path);
  if (!bytes || sha256Hex(bytes) !== change.get("content")) return UNREAD;

  const text = decodePlainText(bytes);
  if (text === undefined) return { code: "keep-unsupported", why: "it is not text, so nobody could review it" };
  return refuseSecretText(text, observed, run) ?? { text, otherWriter: describeOtherWriter(file) };
}

function refuseSecretText(text: string, { work }: ObservedNode, { secrets }: RunContext): KeepRefusal | null {
  if (secrets.redact(text) !== text || work.exposedSecrets.some((value) => text.includes(value)))
    return secret("it contains the value of a secret");
  const line = secretInText(text)?.line;
  if (line !== undefined) return secret(`its line ${line} looks like a secret`);
  if (withoutPrivateKeys(text) !== text) return secret("it contains a private key");
  const withheld = whyFileWithheld(work, text);
  return withheld === null ? null : secret(withheld);
}
