/** Formats milliseconds in the largest unit that is useful, such as `7 h` or `41 days`. */
export function formatAge(milliseconds: number): string {
  const seconds = Math.max(0, Math.floor(milliseconds / 1000));
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 2 * 3600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 48 * 3600) return `${Math.floor(seconds / 3600)} h`;
  return `${Math.floor(seconds / 86_400)} days`;
}

export function formatTimeAgo(at: string, now: Date): string {
  const milliseconds = now.getTime() - Date.parse(at);
  return milliseconds < 60_000 ? "just now" : `${formatAge(milliseconds)} ago`;
}
