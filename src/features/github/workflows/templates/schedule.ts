/** The cron expressions for reconcile.yml, by the interval between runs. The minute avoids GitHub's peak at the full hour. */
export const SCHEDULES = { "1h": "23 * * * *", "6h": "23 */6 * * *" } as const;

export type ScheduleInterval = keyof typeof SCHEDULES;

/** The interval for a fleet with work that is due at a certain time. */
export const HOURLY: ScheduleInterval = "1h";

/** Returns the arguments that tell a plan how often reconcile.yml runs, so that it can estimate the longest wait. */
export function scheduleArguments(interval: ScheduleInterval = HOURLY): readonly string[] {
  return ["--schedule", interval];
}
