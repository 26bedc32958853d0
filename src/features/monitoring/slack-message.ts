import { formatTimestamp } from "../../kit/format-timestamp.ts";
import { plural } from "../../kit/text.ts";
import type { CloudEvent } from "../../model/document/cloud-event.ts";
import { formatStep } from "../../model/next-step.ts";
import { cutBeforeLog } from "../../model/node/quoted-output.ts";

/** The body that a Slack incoming webhook expects. Mattermost accepts it too. */
export interface SlackMessage {
  readonly text: string;
  readonly mrkdwn: false;
  readonly unfurl_links: false;
}

/** Slack truncates long messages, which could hide the next command. */
const MAX_DETAIL_LENGTH = 3000;

/** Describes an event in a few lines of plain text. Returns null for an audit that passed and found no full disk. */
export function slackMessage(event: CloudEvent): SlackMessage | null {
  const headline = headlineOf(event);
  if (headline === null) return null;
  const { next } = event.data;
  const detail = describeWithoutLog(event);
  const steps = next === undefined ? [] : String(next).split("\n");
  const lines = [`${event.source}: ${headline}`, detail, ...steps.map((step) => `next: ${step}`)];
  return { text: escapeForSlack(lines.filter(Boolean).join("\n")), mrkdwn: false, unfurl_links: false };
}

/** A channel has more readers than the repository, and an application's log can hold its users' data. */
function describeWithoutLog({ data: { unit, reason, message } }: CloudEvent): string {
  const whole = String(reason ?? message ?? "").slice(0, MAX_DETAIL_LENGTH);
  const { cause, rest } = cutBeforeLog(whole);
  if (typeof unit !== "string" || rest.length === 0) return whole;
  return `${cause}\nThe log and further details: ${formatStep({ do: "show-status", unit })}`;
}

function headlineOf({ type, data }: CloudEvent): string | null {
  switch (type) {
    case "rollcall.audit.completed":
      if (data.exit_code === 0 && !data.full_disks) return null;
      return `the audit of ${plural(Number(data.nodes), "node")} ${data.exit_code === 0 ? "has a warning" : "found problems"}`;
    case "rollcall.fleet.frozen": {
      const until = typeof data.until === "string" ? ` until ${formatTimestamp(data.until)}` : "";
      const except =
        Array.isArray(data.except) && data.except.length > 0 ? `, except for ${data.except.join(", ")}` : "";
      return `${data.actor} froze the fleet${until}${except}`;
    }
    case "rollcall.fleet.unfrozen":
      return `${data.actor} unfroze the fleet`;
    case "rollcall.incident":
      return `${data.node} needs an operator for ${data.unit}: ${data.outcome}`;
    case "rollcall.node.upgrade_phase_changed":
      return `${data.unit} on ${data.node}: ${data.phase}`;
    default: {
      // A canceled or superseded rollout also ends with the event `completed`, so its state is shown instead.
      const what = type === "rollcall.rollout.completed" ? data.state : type.split(".").at(-1);
      const status = data.unknown === true ? "has an unknown result" : String(what).replaceAll("_", " ");
      return `${data.unit} ${status}, ${data.succeeded} of ${data.nodes} nodes done`;
    }
  }
}

/** Text from nodes and operators must not become a mention such as `<!channel>`, or a link. */
function escapeForSlack(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
