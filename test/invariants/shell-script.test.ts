import { existsSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import portableTools from "../../src/shell/portable-tools.sh";
import { wrapNodeScript } from "../../src/shell/script.ts";
import { quote } from "../../src/shell/text.ts";
import { answerOf, inDirectory, newBoundary, pipeInto, SHELLS } from "../support/shell/real-shells.ts";
import { sampled } from "../tiers.ts";

const BOUNDARY = "00112233445566778899aabbccddeeff";

describe("wholeScript", () => {
  it("wraps the body in one function with a fixed environment and output markers", () => {
    expect(wrapNodeScript("rc_section hello\necho world", { boundary: BOUNDARY })).toBe(
      `{ main() {
exec </dev/null
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
export PATH LC_ALL
unset ENV BASH_ENV CDPATH GLOBIGNORE IFS LANGUAGE TMPDIR
umask 022
cd /
rc_state=/var/lib/rollcall
rc_mark=0011223344556677''8899aabbccddeeff
rc_section() { printf '\\n%s section %s\\n' "$rc_mark" "$1"; }
rc_end() { printf '\\n%s end %s\\n' "$rc_mark" "$1"; exit "$1"; }
printf '\\n%s begin\\n' "$rc_mark"
${portableTools}
rc_section hello
echo world
rc_end 0
}
main; }
`,
    );
  });
});

interface Cuts {
  /** The longest prefix of the script to try. */
  readonly beginning: string;
  /** How many times the prefix is shortened by one byte. */
  readonly times: number;
  /** The file that the complete script creates. */
  readonly touched: string;
}

/**
 * Feeds each prefix to its own shell. One small shell starts them all, because spawning from the test process is much
 * slower.
 */
async function expectNothingOf(shell: readonly string[], { beginning, times, touched }: Cuts): Promise<void> {
  const each = `left=${times}
beginning=${quote(beginning)}
while [ $left -ge 0 ]; do
  printf %s "$beginning" | ${shell.join(" ")}
  [ ! -e ${touched} ] || { echo "cut after \${#beginning} bytes, it ran"; exit; }
  beginning=\${beginning%?}
  left=$((left - 1))
done`;
  const { stdout, stderr } = await pipeInto(["sh", "-s"], each);
  expect(stdout).toBe("");
  expect(stderr).not.toMatch(/not found/);
}

// This starts a shell for each of several thousand bytes.
describe.each(sampled(SHELLS, (_shell, index) => index === 0))(
  "a remote script that %s %s receives in part",
  (...shell) => {
    it("does nothing when it is truncated at any byte", () =>
      inDirectory(async (directory) => {
        const touched = `${directory}/touched`;
        // Every line, and every prefix of a line, would leave a trace if it ran.
        const script = wrapNodeScript(
          `echo first >>${touched}\ncat <<'END' >>${touched}\ndata\nEND\necho >>${touched}`,
          {
            boundary: BOUNDARY,
            stateDirectory: directory,
          },
        );
        // Only the final newline is optional.
        await expectNothingOf(shell, { beginning: script.slice(0, -2), times: script.length - 2, touched });
        await pipeInto(shell, script);
        expect(readFileSync(touched, "utf8")).toBe("first\ndata\n\n");
      }));
  },
);

describe.each(SHELLS)("a remote script run by %s %s", (...shell) => {
  it("is not consumed by a child process that reads stdin", () =>
    inDirectory(async (directory) => {
      const answer = await answerOf(shell, "rc_section a\ncat\n/bin/sh -c cat\nread -r x || echo closed\n", directory);
      expect(answer.frame.sections.get("a")).toBe("closed\n");
      expect(answer.frame.status).toBe(0);
      expect(answer.stderr).toBe("");
    }));

  it("runs with a fixed locale, PATH, umask and directory, whatever the account's environment", () =>
    inDirectory(async (directory) => {
      const odd = [
        "env",
        "LC_ALL=de_DE.UTF-8",
        "CDPATH=/usr",
        "TMPDIR=/nowhere",
        "IFS=x",
        "PATH=/nowhere:/usr/bin:/bin",
      ];
      const body = `rc_section a\nprintf '%s|%s|%s|%s|' "$LC_ALL" "\${CDPATH-}" "\${TMPDIR-}" "$PATH"\numask\npwd\nset -- 'a b'\necho $*`;
      const answer = await answerOf([...odd, ...shell], body, directory);
      expect(answer.frame.sections.get("a")).toBe(
        "C|||/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin|0022\n/\na b\n",
      );
    }));

  it("transfers a 5 MB payload intact", () =>
    inDirectory(async (directory) => {
      const bytes = Buffer.alloc(5_000_000, "rollcall\0\xff\n", "latin1");
      const base64 = bytes.toString("base64").replace(/.{76}/g, "$&\n");
      const body = `put() {\nbase64 -d >"$rc_state/big" <<'END'\n${base64}\nEND\n}\nput`;
      const answer = await answerOf(shell, body, directory);
      expect(answer.frame.status).toBe(0);
      expect(readFileSync(`${directory}/big`).equals(bytes)).toBe(true);
    }));

  it("does nothing when a 70 kB script is truncated near its start or end", () =>
    inDirectory(async (directory) => {
      const filler = `: '${"x".repeat(70_000)}'`;
      const script = wrapNodeScript(`echo ran >"$rc_state/touched"\n${filler}`, {
        boundary: newBoundary(),
        stateDirectory: directory,
      });
      const touched = `${directory}/touched`;
      await expectNothingOf(shell, { beginning: script.slice(0, 79), times: 79, touched });
      await expectNothingOf(shell, { beginning: script.slice(0, -2), times: 59, touched });
      await pipeInto(shell, script);
      expect(existsSync(`${directory}/touched`)).toBe(true);
    }));
});
