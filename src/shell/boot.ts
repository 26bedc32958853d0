import { type NodeScriptOptions, wrapNodeScript } from "./script.ts";

/** How long a node may take to finish booting once sshd answers. */
export const BOOT_SECONDS = 300;

/** A shell condition that holds while systemd still has jobs of the boot queued. */
export const IS_BOOTING = "systemctl is-system-running 2>/dev/null | grep -qE '^(initializing|starting)'";

/** The name of the output section that is present while the node is still booting. */
export const BOOTING = "booting";

export function bootScript(setting: NodeScriptOptions): string {
  return wrapNodeScript(`if ${IS_BOOTING}; then rc_section ${BOOTING}; fi`, setting);
}
