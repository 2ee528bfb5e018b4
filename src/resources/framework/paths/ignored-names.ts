/** @module Warns about a file in a configuration directory whose program skips the file because of its name. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { removeExtraSlashes } from "../../../values/host-path.ts";
import { warningAt } from "../setting-diagnostics.ts";

type NamingRule = readonly [directory: RegExp, accepted: RegExp, rule: string];

/** The rules come from the manual of each program: sudoers(5), cron(8), sources.list(5), systemd.unit(5) and so on. */
const rules: readonly NamingRule[] = [
  [/^\/etc\/sudoers\.d$/, /^[^.]*[^.~]$/, 'sudo skips files whose names contain "." or end in "~"'],
  [
    /^\/etc\/cron\.(?:d|hourly|daily|weekly|monthly)$/,
    /^[\w-]+$/,
    'On Debian and Ubuntu, cron skips files whose names contain other characters than letters, digits, "_" and "-"',
  ],
  [
    /^\/etc\/apt\/sources\.list\.d$/,
    /\.(?:list|sources)$/,
    'apt reads only files that end in ".list" or ".sources"',
  ],
  [
    /^\/etc\/apt\/preferences\.d$/,
    /^[^.]+$|\.pref$/,
    'apt reads only files that end in ".pref" or have no extension',
  ],
  [
    /^\/etc\/apt\/apt\.conf\.d$/,
    /^[^.]+$|\.conf$/,
    'apt reads only files that end in ".conf" or have no extension',
  ],
  [/^\/etc\/profile\.d$/, /\.c?sh$|\.local$/, 'Login shells read only files that end in ".sh"'],
  [
    /^\/etc\/(?:(?:sysctl|modprobe|modules-load|tmpfiles|sysusers|ld\.so\.conf|security\/limits|ssh\/sshd?_config)|systemd\/(?:system\/[^/]+|\w+\.conf))\.d$/,
    /\.(?:conf|env)$|^(?:env|README)/,
    'Only files that end in ".conf" are read from this directory',
  ],
];

/** Returns a warning if the program that owns a file's directory does not read a file with that name. */
export function warnOfIgnoredName(path: string): readonly Diagnostic[] {
  const [, directory = "", name = ""] = /^(.*)\/([^/]+)$/.exec(removeExtraSlashes(path)) ?? [];
  const [, accepted, rule] = rules.find(([pattern]) => pattern.test(directory)) ?? [];
  if (accepted === undefined || accepted.test(name)) return [];
  const detail = `${rule}, so the file has no effect. Choose another name.`;
  return [warningAt("path", "file-name-ignored", "File is ignored because of its name", detail)];
}
