import { formatTimestamp } from "../../kit/format-timestamp.ts";
import type { AgingKind } from "./contract.ts";

/** The self-checks that have stopped completing. Working ones are not stored, because each audit would change their time. */
export const selfChecks: AgingKind<{ readonly since: string }> = {
  title: "Self-checks",
  noun: "self-check",
  lapse: "not completed",
  label: "checks",
  metric: {
    name: "rollcall_self_check_stopped_timestamp_seconds",
    help: "Since when a node whose self-check is overdue has completed none.",
  },
  fields: (time) => ({ since: time }),
  time: ({ since }) => since,
  describe: ({ nodes, details: [{ since }] }) =>
    `no self-check has completed on ${nodes} since ${formatTimestamp(since)}; to see why, run there: journalctl -u rollcall-self-check`,
};
