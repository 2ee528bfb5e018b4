/** @module Builds the script that tests whether a TCP port is listening. */
import { type Desired, type Script, script } from "../../framework/index.ts";
import type { WaitConditionSettings } from "./schema.ts";

/** The length to which Linux truncates the name of a process (proc_pid_comm(5)). */
const maxProcessNameLength = 15;

/**
 * Returns a script that tests whether a TCP port is listening. It matches state 0A in `/proc/net/tcp`, whose tenth
 * field is the socket's inode (proc_net(5)). A test for any listener falls back to netstat.
 */
export function buildPortTest(port: number, { process, ip_version }: Desired<WaitConditionSettings>): Script {
  const tables = ip_version
    ? [`/proc/net/tcp${ip_version === 6 ? 6 : ""}`]
    : ["/proc/net/tcp", "/proc/net/tcp6"];
  const hexPort = port.toString(16).toUpperCase().padStart(4, "0");
  const listSockets = script`# shellcheck disable=SC2002 # There can be two tables, and one may be missing.
cat ${tables} 2>/dev/null | grep ${`^ *[0-9]*: [0-9A-F]*:${hexPort} [0-9A-F]*:0000 0A `}`;
  if (!process)
    return script`if [ -r /proc/net/tcp ]; then ${listSockets} >/dev/null
else netstat -an | grep -q ${`^tcp.*[.:]${port} .*LISTEN`}; fi`;
  return script`c3x_sockets=$(${listSockets} | awk '{ print "socket:[" $10 "]" }')
if [ -z "$c3x_sockets" ]; then echo 'no process listens on the port' >&2; false
else
  grep -lxF -e ${process.slice(0, maxProcessNameLength)} /proc/[0-9]*/comm 2>/dev/null |
    while read -r c3x_file; do ls -l "\${c3x_file%comm}fd" 2>/dev/null; done | grep -qF "$c3x_sockets" ||
    { echo 'the port is held by another program, or by a process that this user cannot inspect' >&2; false; }
fi`;
}
