/** The file in which coding assistants look for a repository's instructions. */
export const ASSISTANT_NOTES_FILE = "AGENTS.md";

export const ASSISTANT_NOTES = `# Working in this repository

This repository declares servers, and rollcall applies what is merged to them, as root. Propose each change as a pull
request, and leave merging and applying to a person.

- \`roster/fleet.yaml\` has the fleet's settings, and \`roster/nodes/\` has one file for each machine.
- \`host-roles/NAME.yaml\` is a role: the packages, files, services and Compose stacks of the nodes that list it.

These commands need no key, and contact no node. Each takes \`--json\`.

\`\`\`sh
rollcall manual WORDS     # search the manual; rollcall manual resources lists the resource types
rollcall validate         # after every edit
rollcall plan --diff      # what a merge would change; report its removals, restarts and changes of access
rollcall render NODE      # a node's resources, after variables and templates
rollcall board            # what is applied, pending or failed
rollcall explain CODE     # what an error means
\`\`\`

Run no other rollcall command unless a person asks for it. Many log in to the nodes or steer a rollout, such as
\`reconcile\`, \`apply\`, \`exec\` and \`rollout\`. The same goes for \`/rollcall\` comments. Never write a password or a
key into a file; see \`rollcall manual secrets\`.

## For the person who runs the assistant

**This file is advice, and enforces nothing.** A program that runs as you can use your SSH agent, your key files and
your GitHub token, and with them become root on every node. Run it in a container or under an account that has none of
them, and let it open pull requests from a fork. See \`rollcall manual coding-assistants\`.
`;
