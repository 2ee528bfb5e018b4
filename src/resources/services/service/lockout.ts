/** @module Protects the services that SSH logins depend on. */

import {
  type Diagnostic,
  findServicesByUnit,
  lines,
  lockoutWarning,
  type PlanContext,
  type Script,
  script,
} from "../../framework/index.ts";
import type { ServiceFacts } from "./init-system.ts";
import type { DesiredServiceState } from "./operations.ts";
import { checkStoredRules } from "./stored-rules.ts";

const opensshServer = /^sshd?(?:\.service|\.socket)?$/;

/** The services that a login needs, each with the condition under which the login works without it. */
const essentialServices = [
  {
    pattern: /^(?:sshd?|dropbear)(?:\.service|\.socket)?$/,
    subject: "The SSH server",
    exception: "another unit provides SSH access",
  },
  {
    pattern: /^(?:network|networking|systemd-networkd|NetworkManager|dhcpcd|wicked)(?:\.service)?$/,
    subject: "The network service",
    exception: "another service configures the network",
  },
  {
    pattern: /^(?:default|sysinit|basic|local-fs|sockets|network|multi-user)\.target$/,
    subject: "A target that the boot needs",
    exception: "the host boots into another target",
  },
  {
    // Stopping this unit creates /run/nologin. See systemd-user-sessions.service(8).
    pattern: /^systemd-user-sessions(?:\.service)?$/,
    subject: "The service that permits user sessions",
    exception: "the user is root",
  },
];

/** The services through which a login may reach the host or find its account, and those of the init system. */
const loginInfrastructure = /^(?:systemd-|dbus|wg-quick@|openvpn|strongswan|tailscaled|sssd|nslcd|winbind)/;

/** Checks whether the service of a step belongs to the login, the network or the firewall. */
export function isEssentialService({ name }: Readonly<Record<string, unknown>>): boolean {
  if (typeof name !== "string") return false;
  return (
    essentialServices.some(({ pattern }) => pattern.test(name)) ||
    loginInfrastructure.test(name) ||
    findServicesByUnit(name).length > 0
  );
}

/**
 * Warns about a possible lockout if a step stops, disables or masks a service that logins need, or starts a firewall.
 * There is no warning if Conn3x does not connect over SSH, or if the service is already in that state.
 */
export function findServiceLockout(
  planned: DesiredServiceState,
  facts: ServiceFacts,
  context?: PlanContext,
): readonly Diagnostic[] {
  const service = essentialServices.find(({ pattern }) => pattern.test(facts.id ?? planned.name));
  if (context?.login === undefined || facts.user) return [];
  if (service === undefined) return checkStoredRules(planned, facts, context);
  const changes = {
    running: planned.running === false && facts.running,
    enabled: planned.enabled === false && facts.enabled,
    masked: planned.masked === true && (facts.running || facts.enabled),
  };
  const [setting] = Object.entries(changes).find(([, isChanged]) => isChanged) ?? [];
  if (setting === undefined) return [];
  const effect =
    setting === "running"
      ? "will be stopped, so new logins will fail"
      : "will no longer start at boot, so logins will fail after the next reboot";
  return [
    lockoutWarning(
      setting,
      `Conn3x connects to this host over SSH. ${service.subject} ${effect} unless ${service.exception}.`,
    ),
  ];
}

/**
 * sshd only reports its missing privilege separation directory after it has accepted the configuration. Debian removes
 * that directory whenever the service is stopped.
 */
const checkSshdConfig = script`if [ "$(id -u)" = 0 ] && ! c3x_verdict=$(PATH=$PATH:/usr/sbin:/sbin sshd -t 2>&1); then
  case $c3x_verdict in
    *'privilege separation directory'* | *'not found') ;;
    *) printf '%s\n' "$c3x_verdict" 'sshd rejects its configuration, so the running server was left alone.' >&2; exit 1 ;;
  esac
fi`;

/**
 * Makes the restart or reload of OpenSSH's server fail early if sshd would exit because of its configuration. Returns
 * the script unchanged for other services.
 */
export const withSshdConfigCheck = (name: string, action: Script): Script =>
  opensshServer.test(name) ? lines([checkSshdConfig, action]) : action;
