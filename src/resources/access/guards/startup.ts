/**
 * @module Guards the files that take effect at the next start, and that no program can validate completely. The
 * plan warns about changes to them, but an apply cannot test them.
 */
import { listSensitivePaths, script } from "../../framework/index.ts";
import { type Guard, hasChanged } from "./guard.ts";

/** Matches comments, empty lines, and the settings of GRUB that only affect how its menu is shown. */
const harmlessLine =
  '^[[:space:]]*(#|$|GRUB_(TIMEOUT|TIMEOUT_STYLE|RECORDFAIL_TIMEOUT|DISABLE_RECOVERY|DISABLE_OS_PROBER)=([[:alnum:]]+|"[[:alnum:]]+")$)';

/** Returns a guard that reports every change to the settings in the given files and directories. */
export const watchFiles = (subject: string, risk: string, paths: readonly string[]): Guard => ({
  subject,
  paths,
  protects: "boot",
  inspect: script`c3x_section ${subject}
for c3x_path in ${paths}; do
  find -L "$c3x_path" ! -type d ! -type f -print -o -type f -exec grep -Eahv ${harmlessLine} {} + 2>/dev/null | cksum
done`,
  compare: (change) =>
    hasChanged(change, subject)
      ? [{ type: "unverified", text: `This step changes ${subject}. A mistake can ${risk}.` }]
      : [],
});

const bootGuard = watchFiles(
  "the boot configuration",
  "stop the next boot",
  listSensitivePaths("boot", "bootTargets", "bootPrograms"),
);

const dropbearGuard = watchFiles(
  "the options or host keys of Dropbear",
  "block logins after its next start",
  listSensitivePaths("dropbear"),
);

/** The guards of the boot and Dropbear configuration. */
export const startupGuards: readonly Guard[] = [bootGuard, dropbearGuard];
