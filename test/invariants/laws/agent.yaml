# An agent NAME, which is started with the version TEXT in its environment.
unit: agent:NAME
file: /etc/rollcall/agents/NAME.env.generated
always:
  roster/nodes/NODE.yaml: { agents: [{ name: NAME, launch: { command: sleep 9 }, env: { SAYS: TEXT } }] }
