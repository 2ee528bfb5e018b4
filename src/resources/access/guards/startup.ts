/**
 * @module Guards the files that take effect at the next boot or reload, and that no program can validate completely. The
 * plan warns about changes to them, but an apply cannot test them.
 */
import { mayBlockPort, parseConnection, script, storedRulesFiles } from "../../framework/index.ts";
import { type Guard, hasChanged } from "./guard.ts";

/** Matches comments, empty lines, and the settings of GRUB that only affect how its menu is shown. */
const harmlessLine =
  '^[[:space:]]*(#|$|GRUB_(TIMEOUT|TIMEOUT_STYLE|RECORDFAIL_TIMEOUT|DISABLE_RECOVERY|DISABLE_OS_PROBER)=([[:alnum:]]+|"[[:alnum:]]+")$)';

/** Returns a guard that reports every change to the settings in the given files and directories. */
const watchFiles = (subject: string, risk: string, paths: readonly string[]): Guard => ({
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

const networkUnits = ["networking", "systemd-networkd", "NetworkManager"].flatMap((name) =>
  ["", ".d"].map((suffix) => `/etc/systemd/system/${name}.service${suffix}`),
);

const networkGuard = watchFiles("the network configuration", "make the host unreachable once it is loaded", [
  "/etc/network/interfaces",
  "/etc/network/interfaces.d",
  "/etc/netplan",
  "/etc/systemd/network",
  "/etc/NetworkManager/system-connections",
  "/etc/sysconfig/network-scripts",
  ...networkUnits,
]);

const bootGuard = watchFiles("the boot configuration", "stop the next boot", [
  "/etc/crypttab",
  "/etc/default/grub",
  "/etc/default/grub.d",
  "/etc/kernel/cmdline",
  "/etc/inittab",
  ...["default", "sysinit", "basic", "local-fs", "sockets", "network", "multi-user"].map(
    (name) => `/etc/systemd/system/${name}.target`,
  ),
  "/sbin/init",
  "/usr/sbin/init",
  "/etc/ld.so.preload",
  "/boot",
]);

const dropbearGuard = watchFiles(
  "the options or host keys of Dropbear",
  "block logins after its next start",
  ["/etc/dropbear", "/etc/default/dropbear", "/etc/conf.d/dropbear"],
);

const rulesetFiles = [...storedRulesFiles.keys()];

const firewallGuard: Guard = {
  subject: "the stored firewall rules",
  paths: rulesetFiles,
  protects: "boot",
  inspect: script`for c3x_path in ${rulesetFiles}; do c3x_print_settings ruleset "$c3x_path"; done`,
  compare({ before, after, login }) {
    if (login === undefined) return [];
    const port = parseConnection(before)?.serverPort ?? login.port;
    const blocks = after
      .all("ruleset")
      .some((rules, i) => rules !== before.all("ruleset")[i] && mayBlockPort(rules.split("\n"), port));
    const text = `The new firewall rules do not clearly accept connections to port ${port}, which Conn3x uses. A firewall_rule step can roll back a rule that blocks the login.`;
    return blocks ? [{ type: "unverified", text }] : [];
  },
};

/** The guards of the network, boot, Dropbear and firewall configuration. */
export const startupGuards: readonly Guard[] = [networkGuard, bootGuard, dropbearGuard, firewallGuard];
