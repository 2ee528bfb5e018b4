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
import {
  type DropInChanges,
  getListeningPorts,
  includeLine,
  mainFile,
  type SshdConfigLinesByPath,
  withDropInFiles,
} from "./config.ts";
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

/** An operation that changes the sshd configuration, and the drop-in files that it changes. */
export interface DropInOperation extends UnconfirmedChangeOperation {
  readonly dropIns: DropInChanges;
}

/**
 * Returns the operation that changes drop-in files, with automatic rollback. The only possible change to the main file is a
 * new `Include` line.
 *
 * @param before the current configuration
 */
export function buildUnconfirmedChange(
  before: SshdConfigLinesByPath,
  dropIns: DropInChanges,
): DropInOperation {
  const after = withDropInFiles(before, dropIns);
  const ifAddingInclude = (step: Script) => (before.get(mainFile) === after.get(mainFile) ? [] : [step]);
  const files = [...dropIns.keys()];
  const existing = files.filter((file) => before.has(file));
  const hasComment = existing.some((file) => before.get(file)!.some((line) => line.includes("#")));
  const newPorts = getListeningPorts(after).filter((port) => !getListeningPorts(before).includes(port));
  return {
    do: "trial",
    dropIns,
    purpose: "change the sshd settings",
    ports: getListeningPorts(after),
    change: lines([
      functions,
      ...(hasComment ? [foreignContentMarker] : []),
      ...existing.map((file) => keepCopyAt(file)),
      ...files.map((file) => script`${write(file, after.get(file))} || exit`),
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
      // A file that cannot be restored must not keep the others from being restored.
      script`c3x_failed=0`,
      ...files.map((file) => script`${write(file, before.get(file))} || c3x_failed=1`),
      script`[ "$c3x_failed" = 0 ] && c3x_restart`,
    ]),
  };
}
