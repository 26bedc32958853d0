import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { Ports } from "../../workspace/ports.ts";
import type { BoardPorts } from "./read-board.ts";

export type HistoricalBoardPorts = BoardPorts & Pick<Ports, "history">;

/** Returns ports that show main and the observed state as they were at a past time. */
export async function fleetAtTime(ports: HistoricalBoardPorts, asked: Date): Promise<BoardPorts | CommandResult> {
  const { repository, history, store, clock } = ports;
  // A time in the future, such as the end of today, is clamped to now.
  const moment = new Date(Math.min(asked.getTime(), clock.now().getTime()));

  const main = await repository.main();
  const commit = main === null ? null : await history.before(main.commit, moment);
  if (main === null || commit === null) {
    const message = `main had no commit at ${moment.toISOString()}`;
    return refused(
      { code: "no-main-branch", message, hint: "git log --first-parent shows where it begins" },
      EXIT.usage,
    );
  }

  const readStatus = async () => ({ ...(await repository.status()), head: commit, dirty: [], merged: true });
  return {
    ...ports,
    isPast: true,
    clock: { now: () => moment },
    repository: { ...repository, main: async () => ({ ...main, commit }), status: readStatus },
    store: (branch) => ({ read: () => store(branch).read(moment) }),
  };
}
