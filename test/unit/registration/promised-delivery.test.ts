import { expect, it } from "vitest";
import { STEP_GATES } from "../../../src/registration/index.ts";

const gate = STEP_GATES.find(({ name }) => name === "promised-delivery");
const blocks = (title: string) =>
  gate?.check({ title, steps: [], payload: new Set(), selectors: [], targets: [], canary: null }).length === 1;

it.each([
  "will arrive via sync",
  "the new binary comes with the next sync",
  "arrives automatically through Syncthing",
  "File is synced to all machines by Dropbox",
  "config will be there after the nightly rsync",
  "it will be delivered automatically",
  "the script lands on the node by itself",
  "should appear via the shared folder",
  "gets pushed by the deploy pipeline",
  "is distributed by the CI job",
  "The agent pulls it on its own",
  "will sync automatically",
  "synced via git",
  "copied over by the sync job",
  "the update will be rolled out automatically",
  "nothing to do, sync brings it",
  "wait for the sync",
  "will be picked up by the next git pull",
  "arrives with the next deploy",
])("the promised-delivery check blocks the parcel title: %s", (text) => expect(blocks(text)).toBe(true));

it.each([
  "Restart nginx when the certificate comes by certbot",
  "Enable automatic security updates",
  "systemctl enable --now rsync.timer",
  "Install the nightly backup job",
  "Raise the API timeout to 30 s",
  "Mount the shared folder",
  "Move the logs over to the new disk",
  "git pull && make install",
  "Configure syncthing to start automatically",
  "apt-get install -y dropbox",
  "Set up replication by hand",
  "rsync -a --delete /srv/a/ /srv/b/",
  "Turn on log shipping via rsyslog",
  "echo 'deb http://mirror' > /etc/apt/sources.list",
  "the service comes up automatically after a reboot",
  "Make the network come up by itself after boot",
  "Deliver mail through the new relay",
  "Route that appears automatically in the table by DHCP",
])("the promised-delivery check allows the parcel title: %s", (text) => expect(blocks(text)).toBe(false));
