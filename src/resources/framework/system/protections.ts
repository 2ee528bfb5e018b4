/**
 * @module Recognises the security settings that general-purpose kinds, such as `file` and `package`, can manage. The
 * functions return the sentences for `removal.weakens`.
 */

/** Pairs of a name and its value. The value is null if the setting is missing on the host. */
type SettingPairs = readonly (readonly [name: string, value: string | null])[];

const passwordLogins = "sshd may accept password logins again.";
const noUpdates = "Automatic security updates may stop.";
const noFirewall = "The firewall may be turned off, which opens every port.";

/** The sshd_config(5) keywords that restrict access, each with its restrictive values and the effect of losing it. */
const sshdRestrictions: readonly (readonly [keyword: RegExp, value: RegExp, effect: string])[] = [
  [/^(Password|KbdInteractive|ChallengeResponse)Authentication$/i, /^no$/i, passwordLogins],
  [
    /^AuthenticationMethods$/i,
    /^(?!any$)./i,
    "sshd no longer requires the configured authentication methods.",
  ],
  [/^PermitRootLogin$/i, /^(?!yes$)./i, "sshd may accept root logins again."],
  [/^Allow(Users|Groups)$/i, /./, "sshd no longer restricts which users can log in."],
  [/^Deny(Users|Groups)$/i, /./, "sshd may accept logins of the denied users again."],
  [
    /^(ChrootDirectory|ForceCommand)$/i,
    /^(?!none$)./i,
    "sshd no longer confines sessions to a directory or command.",
  ],
  [/^(Allow\w+|X11)Forwarding$/i, /^no$/i, "sshd may allow forwarding again."],
  [/^(Ciphers|MACs|KexAlgorithms)$/i, /^[^+]/, "sshd may offer weaker algorithms again."],
];

/** Describes the loss of sshd settings. */
export const describeLostSshdSettings = (settings: SettingPairs): readonly string[] =>
  sshdRestrictions.flatMap(([keyword, value, effect]) =>
    settings.some(([name, text]) => keyword.test(name) && value.test(text ?? "")) ? [effect] : [],
  );

/**
 * The kernel parameters that harden a host, each with its hardening values. The list follows the Kernel Self Protection
 * Project's recommended settings and the network section of the CIS benchmarks.
 */
const hardeningParameters: readonly (readonly [name: RegExp, value: RegExp, protection: string])[] = [
  [
    /^net\.ipv[46]\.conf\..+\.(accept_redirects|secure_redirects|send_redirects|accept_source_route)$/,
    /^0$/,
    "ICMP redirects and source routing",
  ],
  [/^net\.ipv4\.(conf\..+\.rp_filter|tcp_syncookies)$/, /^[1-9]/, "spoofed packets and SYN floods"],
  [
    /^kernel\.(kptr_restrict|dmesg_restrict|perf_event_paranoid|randomize_va_space|yama\.ptrace_scope)$/,
    /^[1-9]/,
    "access to kernel and process memory",
  ],
  [
    /^(kernel\.(unprivileged_bpf_disabled|kexec_load_disabled|modules_disabled)|net\.core\.bpf_jit_harden)$/,
    /^[1-9]/,
    "loading code",
  ],
  [/^fs\.protected_\w+$/, /^[1-9]/, "link and file attacks in shared directories"],
  [
    /^(fs\.suid_dumpable|kernel\.unprivileged_userns_clone|user\.max_user_namespaces)$/,
    /^0$/,
    "privilege escalation",
  ],
];

/** Describes the loss of kernel parameters. */
export const describeLostKernelParameters = (parameters: SettingPairs): readonly string[] =>
  hardeningParameters.flatMap(([name, value, protection]) =>
    parameters.some(([key, text]) => name.test(key.replaceAll("/", ".")) && value.test(text ?? ""))
      ? [`The kernel's protection against ${protection} may end at the next boot (sysctl).`]
      : [],
  );

/** Splits configuration lines of the forms `NAME VALUE` and `NAME = VALUE`. */
const parseSettings = (text: string): SettingPairs =>
  text.split("\n").flatMap((line) => {
    const [, name, value] = /^([^\s=#]+)[\s=]+(.*)$/.exec(line.trim()) ?? [];
    return name === undefined ? [] : [[name, value!] as const];
  });

const ifMatching = (pattern: RegExp, effect: string) => (text: string) =>
  pattern.test(text) ? [effect] : [];

const protectiveFiles: readonly (readonly [path: RegExp, describe: (text: string) => readonly string[]])[] = [
  [/^\/etc\/ssh\/sshd_config(\.d\/|$)/, (text) => describeLostSshdSettings(parseSettings(text))],
  [/^\/etc\/sysctl\.(d\/|conf$)/, (text) => describeLostKernelParameters(parseSettings(text))],
  [/^\/etc\/apt\/apt\.conf\.d\//, ifMatching(/^APT::Periodic::Unattended-Upgrade "(?!0")/m, noUpdates)],
  [/^\/etc\/dnf\/automatic\.conf$/, ifMatching(/^apply_updates *= *(yes|true|1)/im, noUpdates)],
  [/^\/etc\/(nftables\.(conf$|d\/)|iptables\/)/, ifMatching(/\b(drop|reject)\b/i, noFirewall)],
  [
    /^\/etc\/selinux\/config$/,
    ifMatching(/^SELINUX=enforcing/m, "SELinux may no longer be enforced after the next boot."),
  ],
  [
    /^\/etc\/pam\.d\//,
    ifMatching(
      /^[^#\n]*pam_(wheel|faillock|pwquality|access)\.so/m,
      "A PAM restriction on logins, passwords or su is lifted.",
    ),
  ],
  [/^\/etc\/(cron|at)\.allow$/, () => ["Every user may schedule jobs again."]],
  [/^\/etc\/audit\/rules\.d\//, () => ["Audit rules are removed."]],
];

/**
 * Describes the loss of a configuration file, or of a part of one.
 *
 * @param text the deleted text. It is null if the state does not contain it.
 */
export const describeLostConfiguration = (path: string, text: string | null): readonly string[] =>
  protectiveFiles.flatMap(([pattern, describe]) => (pattern.test(path) ? describe(text ?? "") : []));

const protectivePrograms: readonly (readonly [name: RegExp, effect: string])[] = [
  [/^(unattended-upgrades|apt-daily-upgrade|dnf5?-automatic(-install)?)$/, noUpdates],
  [/^(ufw|firewalld|nftables|(iptables|netfilter)-persistent)$/, noFirewall],
  [/^(fail2ban|sshguard|crowdsec)$/, "Repeated failed logins are no longer blocked."],
  [/^(apparmor|selinux-policy(-\w+)?)$/, "AppArmor or SELinux may no longer confine programs."],
  [/^auditd?$/, "Security events are no longer audited."],
];

/** Describes the loss of packages or systemd units. */
export const describeLostPrograms = (names: readonly string[]): readonly string[] =>
  protectivePrograms.flatMap(([pattern, effect]) =>
    names.some((name) => pattern.test(name.replace(/\.(service|timer)$/, ""))) ? [effect] : [],
  );
