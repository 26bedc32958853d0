import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import { textContent } from "../../../src/model/text-content.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { outcomes, ResourcesClient } from "../resources/resources-client.ts";

/**
 * A local user who owns a directory in which root writes must gain no privileges. He always wins the race here, because
 * his attack runs after each program that root's script starts.
 */
let fleet: Fleet;
let node: FleetNode;
let client: ResourcesClient;

const sh = async (command: string): Promise<string> => (await node.exec(command)).stdout;

const TOOLS = "base64 chmod chown cp ln mkdir mktemp mv readlink rm rmdir sha256sum stat sync";
/** A wrapper for each of those tools that runs the attack after the tool exits. */
const WATCHED_TOOL = `#!/usr/bin/perl
our ($tool) = $0 =~ m|([^/]+)$|;
my $status = system { "/usr/bin/$tool" } $tool, @ARGV;
my ($uid, $gid) = (getpwnam "ops")[2, 3];
$( = $gid; $) = "$gid $gid"; $< = $uid; $> = $uid;
chdir "/srv/app";
for (glob "{,.}* {,.}*/*") { if (-f && open my $file, "<", $_) { local $/; system "echo $_ >>/srv/attack/seen" if <$file> =~ /declared secret/ } }
do "/srv/attack/run";
exit $status >> 8;
`;

beforeAll(async () => {
  fleet = await startFleet({ id: "local-user", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  client = new ResourcesClient(node);
  await node.exec("cat >/usr/local/sbin/watched && chmod 755 /usr/local/sbin/watched", { stdin: WATCHED_TOOL });
  await sh("install -d -o ops /srv/attack");
});
afterAll(() => fleet?.stop());

const write = (path: string, text: string, owner: string, mode: string): NodeOperation => ({
  do: "write-file",
  path,
  content: textContent(text),
  mode,
  owner,
  group: owner,
});

const WORK = [
  write("/srv/app/hidden", "declared secret\n", "root", "0600"),
  write("/srv/app/mine", "mine\n", "ops", "0644"),
  { do: "make-directory", path: "/srv/app/data", mode: "0755", owner: "ops", group: "ops" } as const,
  write("/srv/app/conf/planted", "* * * * * root id\n", "ops", "0644"),
  { do: "remove-file", path: "/srv/app/conf/precious" } as const,
];

/** The attacks, in Perl. The user owns the directory, but not what root has put in it. */
const ATTACKS: Readonly<Record<string, string>> = {
  "replaces a subdirectory with a symlink to /etc": 'rename "conf", "away"; symlink "/etc", "conf"',
  "swaps the checked temporary file for a symlink to root's file":
    'if ($tool eq "sha256sum") { for (glob ".rollcall.*") { rename $_, "away$$"; symlink "/etc/precious", $_ } }',
  "renames one of root's files onto the target":
    'for (glob ".rollcall.* mine") { rename $_, "away$$"; rename "secret", $_ }',
  "replaces the target with a directory of his own":
    'for (glob ".rollcall.* data") { rename $_, "away$$"; mkdir $_; chmod 0777, $_ }',
  "replaces the target with a symlink to /root":
    'for (glob ".rollcall.* data") { rename $_, "away$$"; symlink "/root", $_ }',
  "renames one of root's directories onto the target":
    'for (glob ".rollcall.* data") { rename $_, "away$$"; rename "private", $_ }',
};

const state = (): Promise<string> =>
  sh(`stat -c '%n %U %a %h' /etc /etc/precious /root; ls -A /etc /root; cat /etc/precious
    for inode in $(cat /run/inodes); do find /srv/app /etc /root -xdev -inum $inode -printf '%u %m\\n'; done`);

describe("file operations in a directory that an unprivileged user owns", () => {
  test.each(Object.entries(ATTACKS))(
    "leak no secret and leave root's files unchanged when the user %s",
    async (_name, attack) => {
      await sh(`rm -rf /srv/app; install -d -o ops -g ops -m 755 /srv/app /srv/app/conf; install -d -m 700 /srv/app/private
      echo root >/etc/precious; chmod 600 /etc/precious
      echo root >/srv/app/secret; echo root >/srv/app/private/file; chmod 600 /srv/app/secret
      stat -c %i /srv/app/secret /srv/app/private /srv/app/private/file >/run/inodes`);
      const before = await state();
      await node.exec(`cat >/srv/attack/run; for tool in ${TOOLS}; do ln -s watched /usr/local/sbin/$tool; done`, {
        stdin: attack,
      });
      await client.act(...WORK);
      await sh("find /usr/local/sbin -type l -delete");
      expect(await sh("cat /srv/attack/seen")).toBe("");
      expect(await state()).toBe(before);
    },
  );

  test("succeed once the user stops interfering", async () => {
    await sh("cd /srv/app; rm -rf conf data mine hidden; install -d -o ops conf");
    expect(outcomes(await client.act(...WORK))).toEqual(WORK.map(() => "done"));
    expect(await sh("cd /srv/app; stat -c '%n %U %a' hidden mine data conf/planted; cat hidden")).toBe(
      "hidden root 600\nmine ops 644\ndata ops 755\nconf/planted ops 644\ndeclared secret\n",
    );
  });
});
