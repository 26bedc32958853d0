import type { ResourceProblem } from "../contract.ts";

/** The mount points that a system needs to run, and those that the kernel provides. */
const SYSTEM_PATH = /^\/(|usr|var|boot|boot\/efi|(proc|sys|dev|run)(\/.*)?)$/;
const NETWORK_TYPE = /^(fuse\.)?(nfs4?|cifs|smb3|sshfs|ceph|glusterfs|davfs)$/;
const OPTIONAL = /(^|,)(nofail|noauto|_netdev|x-systemd\.automount)(,|$)/;

interface FstabEdit {
  readonly path: string;
  readonly state: string;
}

/** Warns of each line that would stop a boot if it cannot be mounted. Writing such a line does not try it. */
export function fstabProblems({ path, state }: FstabEdit, key: string, text = ""): readonly ResourceProblem[] {
  if (path !== "/etc/fstab" || state !== "present") return [];
  return text.split("\n").flatMap((line): ResourceProblem[] => {
    const [device = "", point = "", type = "", options = ""] = line.trim().split(/\s+/);
    const isMount = !device.startsWith("#") && point.startsWith("/") && type !== "swap";
    if (!isMount || SYSTEM_PATH.test(point) || NETWORK_TYPE.test(type) || OPTIONAL.test(options)) return [];

    return [
      {
        code: "required-mount",
        severity: "warning",
        key,
        message: `if ${point} cannot be mounted, the node's next boot stops before SSH starts`,
        hint: "add nofail to the options, or declare a mount unit, which is tried at once; see rollcall manual disks",
      },
    ];
  });
}
