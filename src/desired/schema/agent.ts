import * as z from "zod";
import { RESERVED_TMUX_SESSION } from "../../model/node/terminals.ts";
import { account, boolean, text } from "../../model/scalar.ts";
import { secretRef, secretRefText } from "../../model/secret/secret-ref.ts";
import type { Agent } from "../desired-state.ts";

/** The schema of an agent's name, which also names its tmux session and its service. */
const agentName = z
  .string()
  .regex(/^[A-Za-z0-9_-]{1,64}$/, "must hold only letters, digits, _ and -, at most 64")
  .refine(
    (name) => name !== RESERVED_TMUX_SESSION,
    `must not be ${RESERVED_TMUX_SESSION}, which is the tmux server's own session`,
  );

/** The schema of a single-word setting that is passed to the agent as an environment variable. */
const choice = z
  .string()
  .regex(/^[^\s\p{Cc}]{1,200}$/u, "must be one word")
  .optional();

const agentKeys = z.strictObject({
  name: agentName.describe("The name of the agent and of its tmux session."),
  user: account
    .optional()
    .describe("The user that it runs as, created if missing. Default: `agents.user` of fleet.yaml."),
  class: choice.describe("What kind of agent it is. The program finds it in ROLLCALL_CLASS."),
  runtime: choice.describe("The program finds it in ROLLCALL_RUNTIME."),
  provider: choice.describe("The program finds it in ROLLCALL_PROVIDER."),
  model: choice.describe("The program finds it in ROLLCALL_MODEL."),
  enabled: boolean.prefault("true").describe("`false`: it does not run, whatever desired_state says."),
  desired_state: z
    .enum(["running", "stopped"], { error: "must be running or stopped" })
    .default("running")
    .describe("Whether it runs, also after a reboot."),
  launch: z
    .strictObject({
      command: text.describe("Shell line that starts it, in its terminal. Other users of the node can see it."),
      restart: z
        .enum(["on-failure", "always", "never"], { error: "must be on-failure, always or never" })
        .default("on-failure")
        .describe("When it is started again after it ended by itself."),
    })
    .describe("How it is started."),
  env: z
    .record(z.string(), z.union([z.string(), z.strictObject({ secret_ref: secretRef.transform(secretRefText) })]))
    .prefault({})
    .describe("Its environment: name → value, or `{ secret_ref: … }`."),
});

/** The schema of one entry in a node's `agents` list. */
export const agentSchema = agentKeys.transform(
  ({ desired_state, ...keys }): Agent => ({
    ...keys,
    user: keys.user ?? null,
    class: keys.class ?? null,
    runtime: keys.runtime ?? null,
    provider: keys.provider ?? null,
    model: keys.model ?? null,
    desiredState: desired_state,
  }),
);
