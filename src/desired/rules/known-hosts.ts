import { knownHostsLines } from "../../kit/ssh/known-hosts-line.ts";
import { decodePlainText, withoutByteOrderMark } from "../../kit/text.ts";
import { KNOWN_HOSTS } from "../layout.ts";
import { fileDiagnostic } from "../problem-at.ts";
import type { ValidationRule } from "./rule.ts";

const MAX_SHOWN = 20;

/** Reports unparsable lines in known_hosts. These are warnings, because OpenSSH skips such lines and uses the rest. */
export const checkKnownHostsSyntax: ValidationRule = ({ files }) => {
  const text = decodePlainText(files.read(KNOWN_HOSTS)?.bytes() ?? new Uint8Array());
  const problem = { code: "unreadable-host-key", severity: "warning" } as const;
  if (text === undefined)
    return [
      fileDiagnostic(KNOWN_HOSTS, { ...problem, message: "the file is not UTF-8 text", hint: "Save it as UTF-8." }),
    ];

  const unreadable = fileDiagnostic(KNOWN_HOSTS, {
    ...problem,
    message: "this line is not a host key, and is ignored",
    hint: "Write ADDRESS TYPE KEY on one line, as ssh-keyscan prints it.",
  });

  return withoutByteOrderMark(text)
    .split(/\r?\n/)
    .flatMap((line, index) =>
      /^\s*(#|$)/.test(line) || knownHostsLines(line).length > 0 ? [] : { ...unreadable, line: index + 1 },
    )
    .slice(0, MAX_SHOWN);
};
