import { RefusedError } from "../../../kit/expected-error.ts";
import type { ForgeAnswer, ForgeResponse } from "../../../model/github/forge.ts";
import type { DesiredEditor } from "../../../ports/desired-editor.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { Repository } from "../../../ports/repository.ts";
import type { DeployKeyState } from "./deploy-key.ts";

export interface SetupPorts {
  readonly repository: Pick<Repository, "workingTree">;
  readonly editor: DesiredEditor;
  readonly forge: Forge;
  readonly newKeyPair: () => { readonly private: string; readonly public: string };
  /** Returns the text of a workflow on the default branch, or an empty string if it does not exist. */
  readonly mergedWorkflow: (file: string) => Promise<string>;
}

export type SettingPorts = Pick<SetupPorts, "forge" | "mergedWorkflow">;

/** The steps that handle private keys. `github setup` may replace a key, and `github bootstrap` never does. */
export interface KeySteps {
  readonly secrets: () => Promise<readonly SetupStep[]>;
  /** It is called only if the workflows lack a deploy key that works. */
  readonly deployKey: (present: DeployKeyState) => readonly SetupStep[];
}

/** One change that `github setup` lists, and makes with `--apply`. */
export interface SetupStep {
  readonly what: string;
  readonly run: () => ForgeResponse<unknown>;
  /** What to do if the step fails, apart from checking the token. */
  readonly hint?: string;
  readonly warning?: string;
}

export const ACCESS_HINT =
  "use the token of a repository administrator; a private repository needs a paid plan for environments and rulesets; see rollcall manual github";

export function requireReadable<Value>(answer: ForgeAnswer<Value>): Value {
  if (answer.kind === "ok") return answer.value;
  throw new RefusedError({
    code: answer.code,
    message: `the settings cannot be read: ${answer.message}`,
    hint: ACCESS_HINT,
  });
}

export function refuseSetup(message: string, hint: string): never {
  throw new RefusedError({ code: "setup-blocked", message: `${message}; nothing was changed`, hint });
}
