import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { COMMAND_ROWS, parseCommentCommand } from "../../../../../src/features/github/comments/comment-command.ts";

const word = (say: string, unit: string, more: object = {}) => ({
  kind: "signal",
  say,
  units: [unit],
  nodes: [],
  reason: null,
  acceptAlreadyTrue: false,
  ...more,
});

describe("parsing a /rollcall comment", () => {
  it.each([
    ["/rollcall", { kind: "help" }],
    ["/rollcall help", { kind: "help" }],
    ["/rollcall plan", { kind: "plan", live: false }],
    ["/rollcall  plan   --live  \r\nthanks!", { kind: "plan", live: true }],
    ["/rollcall plan \u2014live", { kind: "plan", live: true }],
    ["/rollcall status role:edge", { kind: "status", units: ["role:edge"] }],
    ["/rollcall pause role:edge", word("pause", "role:edge")],
    [" /Rollcall Pause role:edge", word("pause", "role:edge")],
    ["> /rollcall resume\n> or not\n\n/rollcall pause role:edge", word("pause", "role:edge")],
    ["/rollcall pause role:edge --reason 'it's slow'", word("pause", "role:edge", { reason: "it's slow" })],
    ["/rollcall pause --reason \u2018too slow\u2019 role:edge", word("pause", "role:edge", { reason: "too slow" })],
    ["/rollcall retry role:edge web-01 web-02", word("retry", "role:edge", { nodes: ["web-01", "web-02"] })],
    [
      '/rollcall skip role:edge web-01 --reason "psu \\"dead\\""',
      word("skip", "role:edge", { nodes: ["web-01"], reason: 'psu "dead"' }),
    ],
    [
      "/rollcall force role:edge@0123 \u2014reason \u201clooked at it\u201d",
      word("force", "role:edge@0123", { reason: "looked at it" }),
    ],
    [
      "/rollcall resume role:edge --accept-already-true --reason=ok",
      word("resume", "role:edge", { acceptAlreadyTrue: true, reason: "ok" }),
    ],
    ['/rollcall pause role:edge --reason "--live"', word("pause", "role:edge", { reason: "--live" })],
  ])("recognizes the command in %j", (body, command) => expect(parseCommentCommand(body)).toEqual(command));

  it.each([
    "",
    "rollcall pause role:edge",
    "    /rollcall pause role:edge",
    "/rollcallx",
    "> /rollcall pause role:edge",
    "text\n/rollcall pause role:edge",
  ])("ignores %j", (body) => expect(parseCommentCommand(body)).toBeNull());

  it.each([
    ["/rollcall puase role:edge", "did you mean pause?"],
    ["/rollcall skip parcel:fix", "write /rollcall skip [UNIT…] NODE…"],
    ["/rollcall resume --reason --accept-already-true", "write /rollcall resume"],
    ["/rollcall reboot web-01 --reason new kernel", "write /rollcall reboot"],
    ["/rollcall keep web-01", "write /rollcall keep NODE ITEM"],
    ["/rollcall keep file:/etc/motd web-01", "write /rollcall keep NODE ITEM"],
    ["/rollcall revert role:a role:b", "write /rollcall revert"],
    ['/rollcall up web-01 --reason "back"', "write /rollcall up NODE"],
    ["/rollcall apply role:a role:b", "write /rollcall apply [UNIT] [NODE…]"],
    ["/rollcall promote\nrole:edge", "on the first line"],
    ['/rollcall promote\n--reason "now"', "on the first line"],
    ["/rollcall plan role:edge", "write /rollcall plan [--live]"],
    ["/rollcall pause role:edge --live", "write /rollcall pause [UNIT…]"],
    ["/rollcall pause role:edge --force", "write /rollcall pause [UNIT…]"],
    ["/rollcall pause role:edge; id", "write /rollcall pause [UNIT…]"],
    ["/rollcall pause $(id)", "write /rollcall pause [UNIT…]"],
    ['/rollcall force role:edge --reason "open', "--reason"],
    ["/rollcall pause role:edge\n/rollcall resume role:edge", "one command per comment"],
    [`/rollcall pause ${"x".repeat(5000)}`, "`/rollcall help`"],
  ])("rejects %j with a usage hint", (body, hint) => {
    expect(parseCommentCommand(body)).toMatchObject({ kind: "unclear", hint: expect.stringContaining(hint) });
  });

  it("never throws on random input, and accepts only plain words as unit and node names", async () => {
    const piece = fc.oneof(
      fc.string({ unit: "binary", maxLength: 30 }),
      fc.constantFrom(
        ...COMMAND_ROWS.map(({ usage }) => usage),
        "--reason",
        '"',
        "\\",
        "\u201c",
        "\u0000",
        "\u001b[2J",
        "$(id)",
        "role:edge",
        "\n",
        "=",
        "--",
      ),
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 12 }), (pieces) => {
        const command = parseCommentCommand(`/rollcall ${pieces.join(" ")}`);
        if (command?.kind === "unclear") {
          expect(command.message).not.toMatch(/\p{Cc}/u);
          expect(command.message.length).toBeLessThan(200);
        }
        if (command?.kind !== "signal" && command?.kind !== "status") return;
        const nodes = command.kind === "signal" ? command.nodes : [];
        for (const name of [...command.units, ...nodes]) expect(name).toMatch(/^[A-Za-z0-9][A-Za-z0-9._:@-]*$/);
      }),
      { numRuns: 3000 },
    );
  });

  it("preserves any correctly quoted --reason", async () => {
    const reason = fc.string({ unit: "grapheme", minLength: 1, maxLength: 200 }).filter((text) => !/[\r\n]/.test(text));
    await fc.assert(
      fc.property(reason, (text) => {
        const quoted = text.replace(/[\\"]/g, "\\$&");
        expect(parseCommentCommand(`/rollcall pause role:edge --reason "${quoted}"`)).toEqual(
          word("pause", "role:edge", { reason: text }),
        );
      }),
    );
  });
});
