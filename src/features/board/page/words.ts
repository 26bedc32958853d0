import { type Advice, adviceOf, formatStep, leadOf } from "../../../model/next-step.ts";
import { type Html, html } from "./html.ts";

const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** Renders a timestamp as `30 Nov 09:20`. The page header states that times are in UTC. */
export function renderTime(at: string | null): Html {
  if (at === null) return html`never`;
  const time = new Date(at);
  if (Number.isNaN(time.getTime())) return html`${at}`;
  const iso = time.toISOString();
  return html`<time datetime="${iso}">${`${time.getUTCDate()} ${MONTHS[time.getUTCMonth()]} ${iso.slice(11, 16)}`}</time>`;
}

const MOMENT = /(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/;

/** Renders text, formatting any timestamps in it like the rest of the page. */
export function textWithTimes(text: string): Html {
  return html`${text.split(MOMENT).map((part, index) => (index % 2 === 1 ? renderTime(part) : html`${part}`))}`;
}

/** Renders advice with one paragraph for each alternative. A step that is only a command can be copied. */
export function renderCommands(advice: Advice): Html {
  return html`${adviceOf(advice).map((step, index) => {
    const isCommand = step.do !== "follow" && leadOf(step) === "" && step.after === undefined;
    const text = formatStep(step);
    return html`<p>${index === 0 ? "" : "or "}${isCommand ? html`<code class=cmd>${text}</code>` : text}</p>`;
  })}`;
}

/** Formats a number with thousands separators. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ",");
}
