// Runs the built program one command after the other. Like a process of its own, each gets its environment and streams, and is done when
// nothing is left to wait for. The modules are loaded only once, because loading and compiling them is most of what a command takes.
import { Writable } from "node:stream";

const [, , file] = process.argv;
const said = { stdout: "", stderr: "" };

process.on("message", async ({ words, env }) => {
  process.channel.unref();
  for (const name of Object.keys(process.env)) delete process.env[name];
  Object.assign(process.env, env);
  process.exitCode = 0;
  for (const name of ["stdout", "stderr"])
    Object.defineProperty(process, name, { value: kept(name), configurable: true });
  const { runProgram } = await import(file);
  await runProgram([process.execPath, file, ...words], "0.0.0");
});
process.on("beforeExit", (code) => {
  if (!process.connected) return;
  process.channel.ref();
  process.send({ code, ...said });
});

function kept(name) {
  said[name] = "";
  return new Writable({
    decodeStrings: false,
    write(text, _encoding, done) {
      said[name] += text;
      done();
    },
  });
}
