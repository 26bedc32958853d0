import type { Agent, Fleet } from "../../desired/desired-state.ts";
import {
  RESERVED_TMUX_SESSION,
  TERMINALS_DIRECTORY,
  TERMINALS_SERVICE,
  TERMINALS_SOCKET,
  TERMINALS_USER,
} from "../../model/node/terminals.ts";
import { SESSION_PROGRAM } from "./session-script.ts";

const accountService = (login: string): string => `rollcall-account@${login}.service`;

/** Returns the systemd template unit that creates an agent's account, if it is missing, whenever the agent starts. */
export function renderAccountServiceUnit({ home }: Fleet["agents"]): string {
  return `[Unit]
Description=Login %i of the rollcall agents
[Service]
Type=oneshot
ExecStart=${SESSION_PROGRAM} account %i ${home}/%i
`;
}

/**
 * The systemd unit of the tmux server. It is up once it answers, and a reload recreates a deleted socket. Restarting it
 * restarts all agents (`PartOf=`). It has no start limit, which would keep them down forever.
 */
export const TERMINALS_UNIT = `[Unit]
Description=Terminals of the rollcall agents
Wants=${accountService(TERMINALS_USER)}
After=${accountService(TERMINALS_USER)}
StartLimitIntervalSec=0
[Service]
User=${TERMINALS_USER}
RuntimeDirectory=${TERMINALS_DIRECTORY.slice("/run/".length)}
WorkingDirectory=/
Environment=LC_ALL=C.UTF-8 SHELL=/bin/sh
ExecStart=/usr/bin/tmux -D -f /dev/null -S ${TERMINALS_SOCKET}
ExecStartPost=/bin/sh -c 'until /usr/bin/tmux -N -S ${TERMINALS_SOCKET} new-session -d -s ${RESERVED_TMUX_SESSION} "exec sleep infinity" ";" set-option @rollcall_run "$INVOCATION_ID" 2>/dev/null; do sleep 0.1; done'
ExecReload=/bin/kill -USR1 $MAINPID
TimeoutStartSec=10
Restart=always
RestartSec=500ms
OOMScoreAdjust=-500
OOMPolicy=continue
[Install]
WantedBy=multi-user.target
`;

const RESTART = { "on-failure": "on-failure", always: "always", never: "no" } as const;

/**
 * Returns an agent's systemd unit. It uses `Wants=` because with `Requires=` one failed server start would leave the
 * agent down.
 */
export function agentUnit({ name, launch }: Agent, login: string, environmentFile: string): string {
  const needed = `${TERMINALS_SERVICE} ${accountService(login)}`;
  return `[Unit]
Description=rollcall agent ${name}
Wants=${needed}
PartOf=${TERMINALS_SERVICE}
After=${needed} network.target
StartLimitIntervalSec=10min
StartLimitBurst=10
[Service]
Type=notify
NotifyAccess=all
User=${login}
WorkingDirectory=~
RuntimeDirectory=rollcall-agent/${name}
RuntimeDirectoryMode=0700
Environment=TERM=screen-256color LANG=C.UTF-8 XDG_RUNTIME_DIR=%t/rollcall-agent/${name}
EnvironmentFile=${environmentFile}
ExecStart=!${SESSION_PROGRAM} start ${name}
ExecStopPost=!${SESSION_PROGRAM} end ${name}
Restart=${RESTART[launch.restart]}
RestartSec=1
RestartPreventExitStatus=78
TimeoutStopSec=15
OOMPolicy=continue
[Install]
WantedBy=multi-user.target
`;
}
