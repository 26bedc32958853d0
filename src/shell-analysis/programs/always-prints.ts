import type { Advice } from "../world/advice.ts";

/** Commands that always print something, such as a header or a state, each with the options that turn this off. */
const COMMANDS: readonly (readonly [command: RegExp, unless?: RegExp])[] = [
  [/^systemctl( -\S+)* (is-active|is-failed|is-enabled|is-system-running|get-default|status)\b/, / (-q|--quiet)\b/],
  [/^(systemctl|loginctl|timedatectl)( -\S+)* show/, / (--value|-P)\b/],
  [/^(systemctl|loginctl)( -\S+)* (list-|--failed)/, / (--no-legend|--legend|-q|--quiet)\b/],
  [
    /^(docker|podman|nerdctl|docker-compose)( \w+)? (ps|images|ls|info|version)\b/,
    / (-[a-z]*q|--quiet|--format|--services|--noheading)/,
  ],
  [/^(docker|podman)( \w+)? inspect\b/, / (-f|--format)\b/],
  [/^journalctl\b/, / (-[a-z]*q|--quiet|-o|--output)/],
  [/^ss\b/, / (-[a-zA-Z]*H|--no-header)/],
  [/^ps\b/, /=|--no-head| -?h\b/],
  [/^curl\b.*%\{(http_code|response_code)\}/],
  [/^apt list\b/, / -qq\b/],
  [/^dig\b/, / \+(short|noall)/],
  [/^ip6?tables( -\w+)*? -[a-z]*[LS][a-z]*( -\w+| INPUT| OUTPUT| FORWARD)*$/],
  [/^ip( -\S+)* (a|addr|address|link)( show)?$/],
  [/^(timedatectl|hostnamectl|localectl|ufw)( status( \w+)?)?$/],
  [/^service \S+ status$/],
  [/^sysctl( -n)? (kernel|vm|fs|net\.(core|ipv4))\.\w+$/],
  [/^(date|netstat|lsmod|getenforce|sestatus|lsb_release|vmstat|locale|nslookup|w)( |$)/],
];

/** Returns whether a command always prints something, so that non-empty output verifies nothing. */
export function alwaysPrints(line: string): boolean {
  return COMMANDS.some(([command, unless]) => command.test(line) && unless?.test(line) !== true);
}

export const ALWAYS_PRINTS_ADVICE: Advice = {
  reason: "the step tests only for non-empty output, but this command always prints output",
  hint: "compare the output with the expected text",
};
