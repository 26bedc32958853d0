import { stringify } from "yaml";
import type { Node } from "../../../desired/desired-state.ts";
import { STATE_DIRECTORY } from "../../../model/node/state-directory.ts";

export interface FirstBootSettings extends Pick<Node, "name" | "user" | "become"> {
  /** The public keys that may log in to the account, in authorized_keys format. */
  readonly opens: readonly string[];
  readonly hostKey: { readonly private: string; readonly public: string };
}

/**
 * Returns cloud-init user-data that sets up the login account and the host key, and writes a file for each finished
 * boot stage. It contains no other credentials, no copy of the repository and no rollcall program.
 */
export function renderCloudInitUserData({ name, user, become, opens, hostKey }: FirstBootSettings): string {
  const login = { name: user, ssh_authorized_keys: opens };
  const account = { ...login, primary_group: user, shell: "/bin/sh", lock_passwd: true };
  const users = ["default", user === "root" ? login : become === "none" ? account : { ...account, sudo: SUDO }];
  const part = (why: string, keys: object) => `\n# ${why}\n${stringify(keys, { lineWidth: 0 })}`;

  return [
    HEAD.replace("NODE", name),
    part("Who may log in: the controller, by its key.", {
      hostname: name,
      // useradd refuses to create a group that exists, such as Debian's "operator". cloud-init skips one.
      groups: [user],
      users,
      ...(user === "root" ? { disable_root: false } : {}),
    }),
    part("The machine's own key, by which the controller knows it: roster/known_hosts has the public half.", {
      ssh_deletekeys: true,
      ssh_keys: { ed25519_private: hostKey.private, ed25519_public: hostKey.public },
    }),
    part(`What is finished leaves a file in ${STATE_DIRECTORY}/bootstrap, for whoever is at the console.`, {
      runcmd: stages(user, become, hostKey.public),
    }),
  ].join("");
}

const HEAD = `#cloud-config
# The first boot of NODE. Give this whole file to the machine when you create it, where the cloud or the hypervisor asks for
# user-data; cloud-init in the image reads it. Without such a place: cloud-localds seed.img FILE, and attach seed.img as a disk.
# It holds the machine's private host key: show it to nobody, and delete it once the machine has booted.
`;

const SUDO = "ALL=(ALL:ALL) NOPASSWD:ALL";

/**
 * Returns the boot commands that check each stage and write a file on success, so that progress is visible at the
 * console.
 */
function stages(user: string, become: FirstBootSettings["become"], hostKey: string): readonly string[] {
  const key = hostKey.split(" ").slice(0, 2).join(" ");
  const login = user === "root" || become === "none" ? `id ${user}` : `su -s /bin/sh -c 'sudo -n true' ${user}`;
  return [
    `mkdir -p -m 0700 ${STATE_DIRECTORY} && mkdir -p ${STATE_DIRECTORY}/bootstrap && cd ${STATE_DIRECTORY}/bootstrap || exit`,
    `stage() { [ -e "$1.done" ] || { sh -c "$2" && : >"$1.done"; }; }`,
    ...(become === "sudo"
      ? ['stage sudo "command -v sudo || { apt-get update -q && apt-get install -qy sudo; }"']
      : []),
    `stage login "${login}"`,
    `stage host-key "grep -qF '${key}' /etc/ssh/ssh_host_ed25519_key.pub"`,
    `stage ssh "systemctl is-active ssh sshd ssh.socket | grep -q '^active'"`,
  ];
}
