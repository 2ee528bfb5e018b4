/**
 * @module The trial of new settings of sshd: write, check, restart; and the way back.
 */
import { cloneFile } from "../../../host/shell/preserve-attributes.ts";
import { lines, type Script, script } from "../../../host/shell/script.ts";
import type { TrialOperation } from "../../framework/operation.ts";
import { type ConfigFiles, includeLine, listeningPorts, mainFile } from "./config.ts";

/**
 * - `c3x_replace FILE COMMAND…` renames the command's output over the file. It is no `put`, since the host must be able to undo
 *   without the controller.
 * - `c3x_restart` restarts rather than reloads: only that returns once the new settings are in force, and revives an sshd that
 *   died of the last ones. Sessions survive it. `reset-failed` lifts systemd's limit of five starts in ten seconds.
 *   It does nothing unless `sshd -t` passes, which on Debian needs a directory that goes when the service stops.
 */
const functions = script`PATH=$PATH:/usr/sbin:/sbin
${cloneFile}
c3x_replace() {
  file=$(readlink -f "$1") || return
  shift
  # shellcheck disable=SC2015 # A failure of any of the commands needs the cleanup.
  { [ ! -e "$file" ] || c3x_clone_file "$file" "$file.conn3x~"; } && "$@" >"$file.conn3x~" && sync "$file.conn3x~" &&
    mv -f "$file.conn3x~" "$file" || { rm -f "$file.conn3x~"; return 1; }
}
c3x_restart() {
  [ ! -e /lib/systemd/system/ssh.service ] || mkdir -p /run/sshd
  sshd -t || return
  if [ -d /run/systemd/system ]; then
    unit=sshd
    [ ! -e /lib/systemd/system/ssh.service ] || unit=ssh
    systemctl reset-failed $unit.service $unit.socket 2>/dev/null
    if systemctl is-enabled --quiet $unit.socket 2>/dev/null || systemctl is-active --quiet $unit.socket; then
      systemctl daemon-reload && systemctl stop $unit.socket $unit.service && systemctl start $unit.socket
    else systemctl restart $unit.service; fi
  elif [ -x /etc/init.d/sshd ]; then /etc/init.d/sshd restart >/dev/null
  elif [ -x /etc/init.d/ssh ]; then /etc/init.d/ssh restart >/dev/null
  else read -r pid </run/sshd.pid && kill -HUP "$pid" && sleep 1; fi
}`;

const write = (file: string, content: readonly string[] | undefined): Script =>
  content === undefined
    ? script`rm -f ${file}`
    : script`mkdir -p /etc/ssh/sshd_config.d && c3x_replace ${file} printf '%s\n' ${content}`;

/** @param file the drop-in that differs; the main file differs at most by the line that includes it */
export function sshdTrial(file: string, before: ConfigFiles, after: ConfigFiles): TrialOperation {
  const ifIncluding = (step: Script) => (before.get(mainFile) === after.get(mainFile) ? [] : [step]);
  return {
    do: "trial",
    purpose: "change the settings of sshd",
    ports: listeningPorts(after),
    change: lines([
      functions,
      script`${write(file, after.get(file))} || exit`,
      ...ifIncluding(
        script`printf '%s\n' ${includeLine} | c3x_replace ${mainFile} cat - ${mainFile} || exit`,
      ),
      script`c3x_restart`,
    ]),
    undo: lines([
      functions,
      ...ifIncluding(
        script`read -r first <${mainFile}; [ "$first" != ${includeLine} ] || c3x_replace ${mainFile} sed 1d ${mainFile}`,
      ),
      script`${write(file, before.get(file))} || exit`,
      script`c3x_restart`,
    ]),
  };
}
