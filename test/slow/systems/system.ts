import { TOOL_PACKAGES } from "../../fleet/resources/catalogue-contract.ts";
import { RoleFleet } from "../../fleet/role-fleet.ts";
import flavours from "./flavours.sh";

export const SYSTEM_PACKAGES = [
  ...TOOL_PACKAGES,
  "rust-coreutils",
  "sudo-rs",
  "ufw",
  "dnf",

  "rpm",
  "createrepo-c",
  "gpg",
  "gpg-agent",
];

/** A Debian 13 node after the named functions of flavours.sh. Each node combines several traits, to keep the suite short. */
export async function startSystem(id: string, setup: string): Promise<RoleFleet> {
  const host = await RoleFleet.start(id, SYSTEM_PACKAGES, "trixie");
  try {
    await host.sh(`set -e\n${flavours}\n${setup}`);
  } catch (error) {
    await host.fleet.stop();
    throw error;
  }
  return host;
}

export const sshd = (content: string): object => ({ type: "file", path: "/etc/ssh/sshd_config.d/60.conf", content });
