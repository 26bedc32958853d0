import { formatCommand } from "../../../model/next-step.ts";

/** The settings that hold arguments for `ssh`, as ansible.cfg calls them. A variable adds the prefix `ansible_`. */
export const SSH_ARGUMENT_SETTINGS = ["ssh_args", "ssh_common_args", "ssh_extra_args"] as const;

const JUMP_OPTION = /(?:(?<!\S)-J\s*|(?:-o\s*["']?)?ProxyJump[=\s]\s*)["']?([^\s"']+)["']?/i;
const JUMP_COMMAND = /(?:-o\s*["']?)?ProxyCommand[=\s]\s*["']?ssh\s([^"']+)["']?/i;

/** These only tune OpenSSH's own connection. */
const TUNING = /^(Control\w+|ServerAlive\w+|Connect(Timeout|ionAttempts)|Compression|TCPKeepAlive|LogLevel|-[Cqv]+)$/i;

/** Returns the jump host that SSH arguments name through `-J`, `ProxyJump` or `ProxyCommand`, as it is written. */
export function jumpHostIn(sshArguments: string): string | undefined {
  const command = JUMP_COMMAND.exec(sshArguments)?.[1]?.trim().split(/\s+/);
  const inCommand = command?.findLast((word) => word !== "%h:%p" && !word.startsWith("-"));
  const jump = JUMP_OPTION.exec(sshArguments)?.[1] ?? inCommand;
  return jump === "none" ? undefined : jump;
}

/** Returns the names of the options in SSH arguments that are not imported. Their values may be secrets. */
export function otherSshOptions(sshArguments: string): readonly string[] {
  const rest = sshArguments.replace(JUMP_OPTION, "").replace(JUMP_COMMAND, "");
  const names = [...rest.matchAll(/(?<!\S)(?:-o\s*["']?(\w+)|(-[A-Za-z]))/g)].map(
    ([, option, flag]) => option ?? flag ?? "",
  );
  return [...new Set(names)].filter((name) => !TUNING.test(name));
}

const NO_OPENSSH = `options for ssh and ssh_config do not apply. Give each node the address, port, user and jump that they would: ${formatCommand("node set", "NODE", "jump=NAME")}`;

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/^(ssh_((common|extra)_)?args|ssh_executable|proxy_command)$/, NO_OPENSSH],
  [
    /^(become_ask_pass|ask_sudo_pass|(become|sudo)_pass(word)?(_file)?)$/,
    "rollcall cannot give sudo a password. Let its account use sudo without one, or log in as root",
  ],
  [
    /^(ask_pass|(ssh_)?pass(word)?|connection_password_file|(ssh_)?pkcs11_provider)$/,
    "a login needs a key, from ROLLCALL_SSH_KEY_FILE or an SSH agent. Authorize one on the nodes",
  ],
  [/^(ssh_)?private_key(_file)?$/, "set ROLLCALL_SSH_KEY_FILE to this key, or add the key to an SSH agent"],
  [
    /^(become_(method|exe|flags)|sudo_(exe|flags))$/,
    "rollcall becomes root only with plain sudo. Let its account use that without a password, or log in as root",
  ],
  [/^(ssh_)?host_key_checking$/, "rollcall always checks host keys, against roster/known_hosts"],
  [/^(transport|connection)$/, "rollcall reaches nodes over SSH alone"],
];

/** The values of these settings that say what rollcall does anyway. */
const USUAL_VALUES: readonly (readonly [RegExp, RegExp])[] = [
  [/ask_/, /^(false|no|off|0)$/i],
  [/host_key_checking$/, /^(true|yes|on|1)$/i],
  [/^become_(method|exe)$/, /(^|[./])sudo$/],
  [/^(transport|connection)$/, /(^|\.)(ssh|smart|paramiko(_ssh)?)$/],
];

/** Returns what to do about a setting or variable that decides how Ansible connects, or undefined for any other. */
export function connectionAdvice(name: string): string | undefined {
  return ADVICE.find(([names]) => names.test(name.replace(/^ansible_/, "")))?.[1];
}

export function isUsualConnectionValue(name: string, value: string): boolean {
  return USUAL_VALUES.some(([names, values]) => names.test(name.replace(/^ansible_/, "")) && values.test(value));
}
