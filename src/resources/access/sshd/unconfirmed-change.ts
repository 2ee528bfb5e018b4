/**
 * @module Builds the scripts that write and validate new sshd settings and restart sshd. The change is rolled back
 * automatically unless a new SSH connection succeeds afterwards.
 */

import {
  cloneFile,
  foreignContentMarker,
  hasSelinuxFunction,
  keepCopyAt,
  lines,
  raw,
  type Script,
  script,
  type UnconfirmedChangeOperation,
} from "../../framework/index.ts";
import { getListeningPorts, includeLine, mainFile, type SshdConfigLinesByPath } from "./config.ts";
import changeLibrary from "./unconfirmed-change.sh";

const functions = lines([
  script`PATH=$PATH:/usr/sbin:/sbin`,
  cloneFile,
  hasSelinuxFunction,
  raw(changeLibrary),
]);

/** Restarts sshd, or starts it if it has exited. The script fails if sshd rejects its configuration. */
export const restartSshd: Script = lines([functions, raw("c3x_restart")]);

const write = (file: string, content: readonly string[] | undefined): Script =>
  content === undefined
    ? script`rm -f ${file}`
    : script`mkdir -p /etc/ssh/sshd_config.d && c3x_replace ${file} printf '%s\n' ${content}`;

/**
 * Returns the operation that changes the sshd configuration from `before` to `after`, with automatic rollback.
 *
 * @param file the drop-in file that changes. The only possible change to the main file is a new `Include` line.
 */
export function buildUnconfirmedChange(
  file: string,
  before: SshdConfigLinesByPath,
  after: SshdConfigLinesByPath,
): UnconfirmedChangeOperation {
  const ifAddingInclude = (step: Script) => (before.get(mainFile) === after.get(mainFile) ? [] : [step]);
  const hasComment = before.get(file)?.some((line) => line.includes("#"));
  const newPorts = getListeningPorts(after).filter((port) => !getListeningPorts(before).includes(port));
  return {
    do: "trial",
    purpose: "change the sshd settings",
    ports: getListeningPorts(after),
    change: lines([
      functions,
      ...(hasComment ? [foreignContentMarker] : []),
      keepCopyAt(file),
      script`${write(file, after.get(file))} || exit`,
      ...ifAddingInclude(
        script`printf '%s\n' ${includeLine} | c3x_replace ${mainFile} cat - ${mainFile} || exit`,
      ),
      script`c3x_restart; status=$?`,
      script`c3x_check_port_labels ${newPorts.map(String)} && exit "$status"`,
    ]),
    undo: lines([
      functions,
      ...ifAddingInclude(
        script`read -r first <${mainFile}; [ "$first" != ${includeLine} ] || c3x_replace ${mainFile} sed 1d ${mainFile}`,
      ),
      script`${write(file, before.get(file))} || exit`,
      script`c3x_restart`,
    ]),
  };
}
