/**
 * @module Unsets environment variables that could change the output of the tools that built-in scripts run. PATH, HOME,
 * the user name, proxies and the time zone are preserved. User-supplied commands keep all variables.
 */

/** The variables that change a tool's output, options or files, grouped by the programs that read them. */
const interferingVariables: Readonly<Record<string, readonly string[]>> = {
  "environ(7), gettext(3): the language": ["LANGUAGE"],
  "sh(1): word splitting, start-up files, the `cd` search path (CDPATH), globbing and POSIX mode": [
    "IFS",
    "ENV",
    "BASH_ENV",
    "CDPATH",
    "GLOBIGNORE",
    "POSIXLY_CORRECT",
    "POSIX_ME_HARDER",
    "_POSIX2_VERSION",
  ],
  "coreutils: output colours, block sizes, quoting style, time format and the temporary directory": [
    "LS_COLORS",
    "LS_OPTIONS",
    "CLICOLOR",
    "CLICOLOR_FORCE",
    "COLUMNS",
    "LINES",
    "TABSIZE",
    "QUOTING_STYLE",
    "TIME_STYLE",
    "BLOCK_SIZE",
    "BLOCKSIZE",
    "DF_BLOCK_SIZE",
    "DU_BLOCK_SIZE",
    "LS_BLOCK_SIZE",
    "TMPDIR",
  ],
  "grep(1), tar(1), gzip(1), less(1): options": [
    "GREP_OPTIONS",
    "GREP_COLOR",
    "GREP_COLORS",
    "TAR_OPTIONS",
    "GZIP",
    "PAGER",
    "LESS",
    "LESSOPEN",
  ],
  "systemctl(1), systemd(1)": [
    "SYSTEMD_COLORS",
    "SYSTEMD_EMOJI",
    "SYSTEMD_URLIFY",
    "SYSTEMD_PAGER",
    "SYSTEMD_LESS",
    "SYSTEMD_LOG_LEVEL",
    "SYSTEMD_LOG_TARGET",
    "SYSTEMD_LOG_LOCATION",
    "SYSTEMD_OFFLINE",
    "SYSTEMD_IGNORE_CHROOT",
    "SYSTEMD_UNIT_PATH",
    "SYSTEMCTL_FORCE_BUS",
    "SYSTEMCTL_SKIP_SYSV",
    "SYSTEMCTL_SKIP_REDIRECT",
    "SYSTEMCTL_INSTALL_CLIENT_SIDE",
  ],
  "dpkg(1), apt.conf(5)": ["DPKG_COLORS", "DPKG_ROOT", "DPKG_ADMINDIR", "DPKG_FORCE", "APT_CONFIG"],
};

export const unsetInterferingVariables = `unset ${Object.values(interferingVariables).flat().join(" ")}`;

/**
 * Resets the options that bash inherits through the read-only variables SHELLOPTS and BASHOPTS. Tracing would copy each
 * script to stderr, and the other options can exit the shell or change pattern matching.
 */
export const shellOptions =
  'set +vx +aefuC; [ -z "$BASH_VERSION" ] || { set +o pipefail; shopt -u nullglob failglob dotglob nocasematch nocaseglob xpg_echo; } 2>/dev/null';
