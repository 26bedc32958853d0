import path from "node:path/posix";
import { EXAMPLE_RELEASES } from "../example-releases.ts";
import { failed, type NodeCommand, printed } from "./command.ts";
import { readOptions } from "./options.ts";

const LONG = ["retry=", "connect-timeout=", "speed-time=", "proto="];

/** Downloads to the file given with `-o`. Only the example fleet's releases exist. */
const curl: NodeCommand = async (args, shell, { files }) => {
  const options = readOptions(args, { short: "sSfLo:w:C:", long: LONG });
  const [url = ""] = options.operands;
  const text = EXAMPLE_RELEASES.get(url);
  if (text === undefined) return { ...failed("curl: (22) The requested URL returned error: 404", 22), stdout: "404 " };
  await files.writeFile(path.resolve(shell.cwd, options.value("o") ?? "/dev/null"), text);
  return printed("200 application/octet-stream");
};

export const DOWNLOAD_COMMANDS = { curl };
