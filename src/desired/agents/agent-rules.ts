import { type Diagnostic, ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { TERMINALS_USER } from "../../model/node/terminals.ts";
import { secretInText } from "../../model/secret/secret-in-text.ts";
import { envProblems } from "../../resources/env/env-problems.ts";
import type { Agent } from "../desired-state.ts";
import type { DraftEntry } from "../draft.ts";
import { diagnosticAtEntry, type ValidationRule } from "../rules/rule.ts";
import type { NodeFile } from "../schema/node.ts";

/** Validates what the agent schema cannot express: plaintext secrets, duplicate names and forbidden accounts. */
export const validateAgents: ValidationRule = ({ nodes, fleet }) => {
  const shared = fleet?.value.agents.user ?? "agents";
  return nodes.flatMap((node) =>
    node.value.agents.flatMap((agent, index) => [
      ...checkDuplicateName(node, agent, index),
      ...checkSystem(node, agent, index),
      ...checkEnvironment(node, agent, index),
      ...launchLine(node, agent, index),
      ...checkAccount(node, agent, index),
      ...readableSecrets(node, agent, index, shared),
    ]),
  );
};

function checkDuplicateName(node: DraftEntry<NodeFile>, { name }: Agent, index: number): Diagnostic[] {
  if (node.value.agents.findIndex((agent) => agent.name === name) === index) return [];
  const message = `there is already an agent ${name} on this node`;
  return [
    diagnosticAtEntry(node, ["agents", index, "name"], {
      code: "repeated-name",
      message,
      hint: "Rename or remove one of the two.",
    }),
  ];
}

function checkSystem(node: DraftEntry<NodeFile>, { name }: Agent, index: number): Diagnostic[] {
  if (node.value.os === "linux") return [];
  return [
    diagnosticAtEntry(node, ["agents", index, "name"], {
      code: "unsupported-os",
      ...ERROR_IF_NEW,
      about: name,
      message: `the agent ${name} cannot run on ${node.value.os}, because agents need Linux with systemd`,
      hint: "Move it to a Linux node, or remove it.",
    }),
  ];
}

function checkEnvironment(node: DraftEntry<NodeFile>, { env }: Agent, index: number): Diagnostic[] {
  const problems = envProblems({ path: "/etc/rollcall/agents/x", vars: env, state: "present" });
  const place = (key: string) => ["agents", index, "env", ...(key === "vars" ? [] : [key.slice("vars.".length)])];
  return [
    ...problems.map(({ key, ...problem }) => diagnosticAtEntry(node, place(key), problem)),
    ...Object.keys(env)
      .filter((name) => name.startsWith("ROLLCALL_"))
      .map((name) => {
        const message = `${name} is reserved: names of variables must not start with ROLLCALL_`;
        return diagnosticAtEntry(node, place(`vars.${name}`), {
          code: "reserved-variable",
          message,
          hint: "Choose another name.",
        });
      }),
  ];
}

/** Rejects secrets in the launch command, because every user of a node can see the arguments of every process. */
function launchLine(node: DraftEntry<NodeFile>, { launch }: Agent, index: number): Diagnostic[] {
  const found = secretInText(launch.command);
  if (found === null) return [];
  const message = `the launch line seems to hold a secret: ${found.reason}`;
  const hint =
    "Put it into env: as { secret_ref: … }, name the variable here, and rotate it: it is in the git history now.";
  return [diagnosticAtEntry(node, ["agents", index, "launch", "command"], { code: "inline-secret", message, hint })];
}

function checkAccount(node: DraftEntry<NodeFile>, { user }: Agent, index: number): Diagnostic[] {
  if (user !== "root" && user !== TERMINALS_USER) return [];
  const message = `an agent cannot run as ${user}, who can read and type into every other agent`;
  return [
    diagnosticAtEntry(node, ["agents", index, "user"], {
      code: "agent-user",
      message,
      hint: "Name a login of its own.",
    }),
  ];
}

/**
 * Warns if an agent with secrets shares its account, because processes of one user can read each other's environment.
 */
function readableSecrets(node: DraftEntry<NodeFile>, agent: Agent, index: number, shared: string): Diagnostic[] {
  if (Object.values(agent.env).every((value) => typeof value === "string")) return [];

  const user = agent.user ?? shared;
  const others = node.value.agents.filter((other) => (other.user ?? shared) === user && lacksSecretOf(other, agent));
  if (others.length === 0) return [];

  return [
    diagnosticAtEntry(node, ["agents", index, "env"], {
      code: "shared-secret",
      ...ERROR_IF_NEW,
      message: `${others.map(({ name }) => name).join(", ")} can read the secrets of ${agent.name}: they run as ${user} too`,
      hint: `Give ${agent.name} a login of its own, such as user: ${agent.name.toLowerCase()}.`,
    }),
  ];
}

function lacksSecretOf(reader: Agent, owner: Agent): boolean {
  const secretsOf = ({ env }: Agent): string[] =>
    Object.values(env).flatMap((value) => (typeof value === "string" ? [] : JSON.stringify(value)));
  return secretsOf(owner).some((secret) => !secretsOf(reader).includes(secret));
}
