// Kills `github bootstrap` as it announces the step KILL_AT_STEP, when the one before has ended.
const announcement = `step ${process.env.KILL_AT_STEP} of `;
const write = process.stderr.write.bind(process.stderr);
process.stderr.write = (text, ...rest) => {
  if (String(text).startsWith(announcement)) process.kill(process.pid, "SIGKILL");
  return write(text, ...rest);
};
