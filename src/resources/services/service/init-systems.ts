/** @module Lists the supported init systems and selects the one that a host uses. */
import { buildCaseStatement, detectInitSystem, raw, type Script, script } from "../../framework/index.ts";
import type { InitSystem } from "./init-system.ts";
import { openrc } from "./openrc.ts";
import { systemd } from "./systemd.ts";
import { sysv } from "./sysv.ts";

export const initSystems: readonly InitSystem[] = [systemd, openrc, sysv];

/**
 * Returns a script that detects the host's init system and runs the matching entry of `scripts`, which is keyed by init
 * system name.
 */
export function withInitSystem(scripts: Readonly<Record<string, Script>>): Script {
  return script`${detectInitSystem}
c3x_init >/dev/null
${buildCaseStatement(raw("$c3x_init"), Object.entries(scripts), failUnsupported)}`;
}

const failUnsupported = raw(
  "echo 'no supported init system was found (systemd, OpenRC or SysV init)' >&2; false",
);
