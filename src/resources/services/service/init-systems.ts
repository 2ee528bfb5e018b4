/**
 * @module All init systems, and the script that finds out which of them a host has.
 */
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { dispatch } from "../../framework/dispatch.ts";
import type { InitSystem } from "./init-system.ts";
import { openrc } from "./openrc.ts";
import { systemd } from "./systemd.ts";
import { sysv } from "./sysv.ts";

export const initSystems: readonly InitSystem[] = [systemd, openrc, sysv];

/**
 * `c3x_init` prints one word, and keeps it in the variable of that name.
 * `systemctl` may be installed where it manages nothing (a container): it then says `offline`. OpenRC leaves its state
 * in `/run/openrc`.
 */
export const detect = raw(`c3x_init() {
  if [ -d /run/systemd/system ]; then c3x_init=systemd
  elif [ -d /run/openrc ]; then c3x_init=openrc
  else
    case $(systemctl is-system-running 2>/dev/null) in
      '' | offline) if [ -d /etc/init.d ]; then c3x_init=sysv; else c3x_init=none; fi ;;
      *) c3x_init=systemd ;;
    esac
  fi
  echo "$c3x_init"
}`);

/** A script that does what its host's init system needs. */
export function withInitSystem(scripts: Readonly<Record<string, Script>>): Script {
  return script`${detect}
c3x_init >/dev/null
${dispatch(raw("$c3x_init"), Object.entries(scripts), noneKnown)}`;
}

const noneKnown = raw(
  "echo 'the host has no service manager that Conn3x knows: systemd, OpenRC, SysV init' >&2; false",
);
