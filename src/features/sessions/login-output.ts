import type { SessionStreams } from "../../ports/terminal.ts";
import { START_BYTE } from "../../shell/session.ts";

type Sinks = Pick<SessionStreams, "out" | "err">;

/** Moves what a login shell's startup files print to the errors, where it cannot corrupt a command's output. */
export function withoutLoginOutput({ out, err }: Sinks): Sinks {
  let hasStarted = false;
  return {
    err,
    out(piece) {
      if (hasStarted) return out(piece);
      const start = piece.indexOf(START_BYTE);
      if (start === -1) return err(piece);
      hasStarted = true;
      if (start > 0) void err(piece.subarray(0, start));
      return out(piece.subarray(start + 1));
    },
  };
}
