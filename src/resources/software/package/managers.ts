/**
 * @module All package managers, and which of them a host has.
 */
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { dispatch } from "../../framework/dispatch.ts";
import { apk } from "./apk/apk.ts";
import { apt } from "./apt/apt.ts";
import { dnfLike } from "./dnf/dnf.ts";
import type { PackageManager } from "./manager.ts";
import { pacman } from "./pacman/pacman.ts";
import { zypper } from "./zypper/zypper.ts";

export const managers: readonly PackageManager[] = [apt, dnfLike("dnf"), dnfLike("yum"), zypper, apk, pacman];

/** Prints one word, and keeps it in `c3x_manager`. A manager is recognised by its own tool: a Debian host may have `dnf` installed for others' sake. */
export const detect = raw(`c3x_manager() {
  if command -v dpkg-query >/dev/null 2>&1 && command -v apt-get >/dev/null 2>&1; then c3x_manager=apt
  elif command -v zypper >/dev/null 2>&1; then c3x_manager=zypper
  elif command -v dnf >/dev/null 2>&1; then c3x_manager=dnf
  elif command -v yum >/dev/null 2>&1; then c3x_manager=yum
  elif command -v apk >/dev/null 2>&1; then c3x_manager=apk
  elif command -v pacman >/dev/null 2>&1; then c3x_manager=pacman
  else c3x_manager=none
  fi
  echo "$c3x_manager"
}`);

/** Runs what belongs to the host's manager, after a line with its name. */
export const withManager = (scripts: ReadonlyMap<string, Script>): Script => script`${detect}
c3x_manager
${dispatch(raw("$c3x_manager"), scripts)}`;
