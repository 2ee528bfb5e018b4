/**
 * @module Whether systemd's manager has read the unit files as they are now: systemd.unit(5), systemd.generator(7).
 *
 * Its own answer, `NeedDaemonReload`, is not enough: before version 257 it overlooks a drop-in in a directory that is new,
 * and a file that goes before the one that was read.
 */
import { raw, type Script, script } from "../../framework/index.ts";
import unitFilesLibrary from "./unit-files.sh";

/** Where unit files and what generators make units of are written, without what the manager writes there itself. */
const unitSources = [
  "/etc/systemd/system",
  "/etc/systemd/system.attached",
  "/run/systemd/system",
  "/run/systemd/system.attached",
  "/usr/local/lib/systemd/system",
  "/usr/lib/systemd/system",
  "/lib/systemd/system",
  "/etc/init.d",
  "/etc/fstab",
  "/etc/crypttab",
];

/**
 * Written whenever the manager has read all units: the first one since version 250, the directories of its generators
 * are made anew before that.
 */
const reloadStamps = [
  "/run/systemd/systemd-units-load",
  "/run/systemd/generator",
  "/run/systemd/generator.late",
  "/run/systemd/generator.early",
];

/**
 * Makes the manager read all unit files if any may have changed since it did so last, whoever changed them: systemctl
 * would act by the old ones and only warn. The time of a change counts, not that of a content, which may be an old one
 * that was put there. Where neither is known the files are read.
 */
export const reloadUnitsIfChanged = (unit: string): Script => script`set --
for f in ${unitSources}; do if [ -e "$f" ]; then set -- "$@" "$f"; fi; done
for f in ${reloadStamps}; do if [ -e "$f" ]; then break; fi; done
if changed=$(find -L "$@" -maxdepth 2 '(' -type f -o -type d ')' -cnewer "$f" 2>/dev/null) && [ -z "$changed" ]; then
  changed=$(systemctl show -p NeedDaemonReload -p LoadState -- ${unit})
else changed='=yes'
fi
case $changed in *=yes* | *=not-found*) systemctl daemon-reload ;; esac`;

/** Defines `c3x_runs_with_old_files`. */
export const oldFilesFunction: Script = raw(unitFilesLibrary);
