import type { EffectBlock } from "../block.ts";

/** In a moment: this run must end first, and tell that it did. */
export const reboot: EffectBlock<"reboot"> = () =>
  "systemd-run --quiet --collect --on-active=1s --timer-property=AccuracySec=100ms systemctl --no-block reboot || rc_fail manager-unreachable";
