import * as simulatedCommands from "../../simulation/commands.ts";
import type { OperationBlock } from "../block.ts";
import LOAD_FUNCTIONS from "../functions/load-config.sh";
import { quote } from "../text.ts";
import type { OperationDefinitions } from "./contract.ts";

/**
 * The syntax check for each program. Only the changed sudoers file is checked, because a full check rejects modes that
 * sudo accepts.
 */
const CHECKS = {
  sshd: ["sshd", () => "mkdir -p /run/sshd && rc_timed sshd -t"],
  sudo: ["visudo", (path: string) => `rc_timed visudo -c -f ${quote(path)}`],
  nft: ["nft", (path: string) => `rc_timed nft -c -f ${quote(path)}`],
} as const;

/** Renders the syntax check of a configuration file. It is skipped if the program is not installed. */
const checkConfig: OperationBlock<"check-config"> = ({ program, path }) => {
  const [command, check] = CHECKS[program];
  return `command -v ${command} >/dev/null 2>&1 && [ -f ${quote(path)} ] || return 0
rc_my_said=$(${check(path)} 2>&1) && return 0
printf '%s\\n' "$rc_my_said"
rc_fail config-refused "$(printf '%s' "$rc_my_said" | head -n 1)"`;
};

const loadConfig: OperationBlock<"load-config"> = ({ service, reverts }) =>
  service === "sshd" ? "rc_my_load_sshd" : `rc_my_load_firewall ${quote(service)} ${reverts ? "back" : "forward"}`;

export const ACCESS_CONFIG_OPERATIONS = {
  "check-config": {
    shell: checkConfig,
    simulate: (node, { program }) =>
      simulatedCommands.runCommand(node, { do: "run-command", run: `check ${program}`, creates: null }),
    inverse: () => [],
    runsProgram: true,
    flush: "itself",
  },
  "load-config": {
    shell: loadConfig,
    functions: [LOAD_FUNCTIONS],
    simulate: () => null,
    inverse: (operation) => [{ phase: "service", operation: { ...operation, reverts: true } }],
    flush: "itself",
  },
} satisfies Partial<OperationDefinitions>;
