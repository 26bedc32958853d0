import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import type { ResourceProblem } from "../contract.ts";
import { parseFstab } from "./parse-fstab.ts";

/** The mount points that a system needs to run, and those that the kernel provides. */
const SYSTEM_PATH = /^\/(|usr|var|boot|boot\/efi|(proc|sys|dev|run)(\/.*)?)$/;
const NETWORK_TYPE = /^(fuse\.)?(nfs4?|cifs|smb3|sshfs|ceph|glusterfs|davfs)$/;
const OPTIONAL = ["nofail", "noauto", "_netdev", "x-systemd.automount"];
/** With this option, a line says that the boot is meant to need it. */
const REQUIRED = "x-systemd.required-by=local-fs.target";

interface FstabEdit {
  readonly path: string;
  readonly state: string;
}

/** Warns of each line that would stop a boot if it cannot be mounted. Writing such a line does not try it. */
export function fstabProblems({ path, state }: FstabEdit, key: string, text = ""): readonly ResourceProblem[] {
  if (path !== "/etc/fstab" || state !== "present") return [];
  return parseFstab(text).flatMap(({ point, type, options }): ResourceProblem[] => {
    const isOptional = NETWORK_TYPE.test(type) || options.some((option) => OPTIONAL.includes(option));
    if (type === "swap" || SYSTEM_PATH.test(point) || isOptional || options.includes(REQUIRED)) return [];

    return [
      {
        code: "required-mount",
        ...ERROR_IF_NEW,
        key,
        message: `if ${point} cannot be mounted, the node's next boot stops before SSH starts`,
        hint: `add nofail to the options, or ${REQUIRED} if the node must not start without it`,
      },
    ];
  });
}
