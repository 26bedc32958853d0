/** Formats a timestamp as `2026-11-29 06:00 UTC`. Invalid input is returned unchanged. */
export function formatTimestamp(at: string): string {
  const time = Date.parse(at);
  return Number.isNaN(time) ? at : `${new Date(time).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** Removes fractional seconds from a timestamp. */
export function shortTimestamp(moment: string): string {
  return moment.replace(/(:\d{2})\.\d+/, "$1");
}
