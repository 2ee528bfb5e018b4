/** @module Applies `-become` to the selected hosts. */
import type { TargetHost } from "../../engine/index.ts";
import { loadEffectiveLogin } from "../../host/ssh/index.ts";
import type { CommandContext } from "../command.ts";
import type { HostSourceOption } from "./host-source-options.ts";

/** Returns the value of `-become`, or undefined if the command line omits it. */
export function readBecomeOption({
  commandLine,
  options,
}: CommandContext<HostSourceOption>): boolean | undefined {
  const separator = commandLine.indexOf("--");
  const words = separator === -1 ? commandLine : commandLine.slice(0, separator);
  return words.some((word) => word.startsWith("--become=")) ? options.flag("become") : undefined;
}

/** Turns privilege escalation on or off. A login that already has the wanted user gets none, because it may lack sudo. */
export async function withBecome(target: TargetHost, become: boolean | undefined): Promise<TargetHost> {
  if (become === undefined || !("login" in target) || target.login.become === become) return target;
  const { login } = target;
  // The login itself reports an invalid ssh_config.
  const { user } = await loadEffectiveLogin(login).catch(() => login);
  return { ...target, login: { ...login, become: become && user !== login.becomeUser } };
}
