import type { EffectBlock } from "../block.ts";
import { quote } from "../text.ts";

/** Of sudoers the file alone: its check of all also fails for modes that sudo itself accepts. */
const CHECKS = {
  sshd: ["sshd", () => "mkdir -p /run/sshd && rc_timed sshd -t"],
  sudo: ["visudo", (path: string) => `rc_timed visudo -c -f ${quote(path)}`],
  nft: ["nft", (path: string) => `rc_timed nft -c -f ${quote(path)}`],
} as const;

/** A node without the program has nobody who could read it wrong. */
export const checkConfig: EffectBlock<"check-config"> = ({ program, path }) => {
  const [command, check] = CHECKS[program];
  return `command -v ${command} >/dev/null 2>&1 || return 0
rc_my_said=$(${check(path)} 2>&1) && return 0
printf '%s\\n' "$rc_my_said"
rc_fail config-refused "$(printf '%s' "$rc_my_said" | head -n 1)"`;
};

export const loadConfig: EffectBlock<"load-config"> = ({ service, reverts }) =>
  service === "sshd" ? "rc_my_load_sshd" : `rc_my_load_firewall ${quote(service)} ${reverts ? "back" : "forward"}`;
