import { type ChildProcess, spawn } from "node:child_process";
import { fstatSync, write } from "node:fs";
import { childEnvironment } from "./environment.ts";

const STDOUT = 1;
/** A command that ends sooner pays nothing. */
const INTERVAL_MS = 1000;

/**
 * Node cannot wait for a pipe's reader to leave, but Perl can, and comes with git and macOS. The writing end, descriptor 3,
 * then counts as readable. So does standard input once this process is gone.
 */
const AWAIT_CLOSED_PIPE = `use Fcntl;
open(my $pipe, ">&=", 3) or exit 1;
(fcntl($pipe, F_GETFL, 0) & O_ACCMODE) == O_WRONLY or exit 1;
vec($watched, $_, 1) = 1 for 0, 3;
exit(select($watched, undef, undef, undef) > 0 ? 0 : 1);`;

/** Calls `onLeft` when nobody reads standard output any more, even if nothing is written. Returns a function that stops watching. */
export function watchReader(onLeft: () => void): () => void {
  const output = fstatSync(STDOUT);
  let watcher: ChildProcess | undefined;
  const timer = setInterval(() => {
    // Unlike a pipe, a closed socket refuses even an empty write.
    if (output.isSocket()) write(STDOUT, "", (error) => error?.code === "EPIPE" && onLeft());
    if (!output.isFIFO() || watcher !== undefined) return;
    watcher = spawn("perl", ["-e", AWAIT_CLOSED_PIPE], {
      stdio: ["pipe", "ignore", "ignore", STDOUT],
      env: childEnvironment(process.env),
    });
    // Without Perl, the next write finds the pipe closed.
    watcher.on("error", () => {}).on("exit", (code) => code === 0 && onLeft());
  }, INTERVAL_MS);

  return () => {
    clearInterval(timer);
    watcher?.kill();
  };
}
