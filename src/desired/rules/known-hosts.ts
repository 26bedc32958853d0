import { knownHostsLines } from "../../kit/ssh/known-hosts-line.ts";
import { KNOWN_HOSTS } from "../layout.ts";
import { fileDiagnostic } from "../problem-at.ts";
import type { ValidationRule } from "./rule.ts";

const MAX_SHOWN = 20;

/** Reports unparsable lines in known_hosts. These are warnings, because OpenSSH skips such lines and uses the rest. */
export const checkKnownHostsSyntax: ValidationRule = ({ files }) => {
  const text = new TextDecoder().decode(files.read(KNOWN_HOSTS)?.bytes() ?? new Uint8Array());
  const problem = { code: "unreadable-host-key", severity: "warning" } as const;
  if (text.includes("\0"))
    return [
      fileDiagnostic(KNOWN_HOSTS, {
        ...problem,
        message: "the file contains UTF-16 text, whose keys cannot be read",
        hint: "Save it as UTF-8. Windows PowerShell 5 writes UTF-16 with > and >>.",
      }),
    ];

  const unreadable = fileDiagnostic(KNOWN_HOSTS, {
    ...problem,
    message: "this line is not a host key, and is ignored",
    hint: "Write ADDRESS TYPE KEY on one line, as ssh-keyscan prints it.",
  });

  return text
    .split(/\r?\n/)
    .flatMap((line, index) =>
      /^\s*(#|$)/.test(line) || knownHostsLines(line).length > 0 ? [] : { ...unreadable, line: index + 1 },
    )
    .slice(0, MAX_SHOWN);
};
