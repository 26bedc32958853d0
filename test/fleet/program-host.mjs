// Runs the built program one command after the other, each as it would run in a process of its own: with all its modules loaded again, and done when
// nothing is left to wait for. V8 compiles it only once, which is half of what a short command takes.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { Writable } from "node:stream";
import { Script } from "node:vm";

const [, , file] = process.argv;
const load = new Script(readFileSync(file, "latin1"), { filename: file }).runInThisContext();
const said = { stdout: "", stderr: "" };

process.on("message", ({ words, env }) => {
  process.channel.unref();
  for (const name of Object.keys(process.env)) delete process.env[name];
  Object.assign(process.env, env);
  process.exitCode = 0;
  for (const name of ["stdout", "stderr"])
    Object.defineProperty(process, name, { value: kept(name), configurable: true });
  const module = { exports: {} };
  load(module.exports, createRequire(file), module, file, dirname(file));
  void module.exports.runProgram([process.execPath, file, ...words], "0.0.0");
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
