import { expect, it } from "vitest";
import { parse } from "yaml";
import { renderCloudInitUserData } from "../../../../src/features/roster/access/user-data.ts";

const given = {
  name: "n1",
  opens: ["ssh-ed25519 AAAA"],
  hostKey: { private: "secret\n", public: "ssh-ed25519 BBBB n1" },
};
const logins = (user: string, become: "sudo" | "none") => parse(renderCloudInitUserData({ ...given, user, become }));

it("cloud-init user-data creates the login as declared: with sudo, without sudo, or as root", () => {
  expect(logins("deploy", "sudo").users).toEqual([
    "default",
    expect.objectContaining({ name: "deploy", sudo: expect.any(String) }),
  ]);
  expect(logins("deploy", "none").users[1]).not.toHaveProperty("sudo");
  // An existing account keeps its password and shell. cloud-init disables root's login by default.
  expect(logins("root", "none")).toMatchObject({
    users: ["default", { name: "root", ssh_authorized_keys: given.opens }],
    disable_root: false,
  });
});
