/** @module Restarts sshd during an unconfirmed change, because a new login can only test the settings that sshd has loaded. */
import { type Script, type Sections, script } from "../../framework/index.ts";
import { restartSshd } from "../sshd/unconfirmed-change.ts";
import type { InspectedChange } from "./guard.ts";
import { changesSshService, listServicePorts } from "./ssh-service.ts";
import { changesSshdSettings, listConfiguredPorts } from "./sshd.ts";

/** Checks whether a change affects the run's login only after a restart of sshd. */
export const needsSshdRestart = (inspected: InspectedChange): boolean =>
  inspected.login !== undefined &&
  inspected.before.has("sshd-running") &&
  (changesSshdSettings(inspected) || changesSshService(inspected));

/** Returns the ports that sshd may listen on after a restart. They include the port of a socket unit that is not in use. */
export const listSshPorts = (sections: Sections): readonly number[] => [
  ...new Set([...listConfiguredPorts(sections), ...listServicePorts(sections)]),
];

const reloadAndRestart = script`(
[ ! -d /run/systemd/system ] || systemctl daemon-reload
${restartSshd}
)`;

/**
 * Returns a script that restarts sshd, and records that a rollback must restart it again.
 *
 * @param directory the directory of the unconfirmed change on the host
 */
export const buildSshdRestart = (directory: string): Script =>
  script`true >${directory}/restarted && ${reloadAndRestart}`;

/** Returns a command that restarts sshd during a rollback if the change has restarted it. */
export const buildSshdRestartUndo = (directory: string): Script =>
  script`{ [ ! -e ${directory}/restarted ] || ${reloadAndRestart}; }`;
