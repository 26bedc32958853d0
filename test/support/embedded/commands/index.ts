import type { NodeCommand } from "./command.ts";
import { CONTENT_COMMANDS } from "./content.ts";
import { COPY_COMMANDS } from "./copies.ts";
import { DOWNLOAD_COMMANDS } from "./downloads.ts";
import { PACKAGE_COMMANDS } from "./dpkg.ts";
import { FILE_COMMANDS } from "./files.ts";
import { IDENTITY_COMMANDS } from "./identity.ts";
import { PROCESS_COMMANDS } from "./processes.ts";
import { STAT_COMMANDS } from "./stat.ts";
import { journalctl, systemctl } from "./systemctl.ts";
import { runningTmux } from "./tmux.ts";

/** The programs that a node adds to those of just-bash, or replaces. */
export const NODE_COMMANDS: Readonly<Record<string, NodeCommand>> = {
  ...CONTENT_COMMANDS,
  ...COPY_COMMANDS,
  ...DOWNLOAD_COMMANDS,
  ...FILE_COMMANDS,
  ...IDENTITY_COMMANDS,
  ...PACKAGE_COMMANDS,
  ...PROCESS_COMMANDS,
  ...STAT_COMMANDS,
  journalctl,
  systemctl,
  "running-tmux": runningTmux,
};
