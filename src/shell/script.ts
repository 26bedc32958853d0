import { STATE_DIRECTORY } from "../model/node/state-directory.ts";
import { openFrame } from "./framing.ts";
import portableTools from "./portable-tools.sh";

/** The settings that every node script needs, regardless of its content. */
export interface NodeScriptOptions {
  /** The frame boundary: 32 hexadecimal digits from a secure random source, new for each request. */
  readonly boundary: string;
  /** The node's state directory. Tests override the default. */
  readonly stateDirectory?: string;
}

/** The script size in bytes from which bash is told to read the script in one piece. */
const BASH_SLOW = 65_536;

/**
 * A first line that makes bash read the rest of the script at once, because it reads stdin byte by byte, which takes
 * seconds for 5 MB. Other shells read ahead and must skip it.
 */
const BASH_READS_AT_ONCE = `{ [ -z "\${BASH_VERSION-}" ] || eval "$(cat)"; }\n`;

/**
 * Wraps a body into a complete script for `/bin/sh -s`. The script is one brace group, so nothing runs if the stream is
 * truncated. It first closes stdin, so that no child can consume the rest of the script.
 */
export function wrapNodeScript(body: string, setting: NodeScriptOptions): string {
  const script = `{ main() {
exec </dev/null
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
export PATH LC_ALL
unset ENV BASH_ENV CDPATH GLOBIGNORE IFS LANGUAGE TMPDIR
umask 022
cd /
rc_state=${setting.stateDirectory ?? STATE_DIRECTORY}
${openFrame(setting.boundary)}
${portableTools}
${body}
rc_end 0
}
main; }
`;
  return script.length < BASH_SLOW ? script : BASH_READS_AT_ONCE + script;
}
