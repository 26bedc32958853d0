import { EMPTY_HTML, type Html, html } from "./html.ts";

const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** `30 Nov 09:20`; the page says once that it is UTC. */
export function when(at: string | null): Html {
  if (at === null) return html`never`;
  const time = new Date(at);
  if (Number.isNaN(time.getTime())) return html`${at}`;
  const iso = time.toISOString();
  return html`<time datetime="${iso}">${`${time.getUTCDate()} ${MONTHS[time.getUTCMonth()]} ${iso.slice(11, 16)}`}</time>`;
}

const MOMENT = /(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/;

/** Words of the board, with their moments as the rest of the page has them. */
export function told(text: string): Html {
  return html`${text.split(MOMENT).map((part, index) => (index % 2 === 1 ? when(part) : html`${part}`))}`;
}

/** A command as it is to be typed; two that are joined by ", or " stand apart. */
export function commands(hint: string): Html {
  if (hint === "") return EMPTY_HTML;
  const ways = hint.split(", or ");
  return html`${ways.map((way, index) => {
    const isCommand = way.startsWith("rollcall ") || way.startsWith("git ");
    return html`<p>${index === 0 ? "" : "or "}${isCommand ? html`<code class=cmd>${way}</code>` : way}</p>`;
  })}`;
}

/** Thousands apart, as people read them. */
export function number(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ",");
}
