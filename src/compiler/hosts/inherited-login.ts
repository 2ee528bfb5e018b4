/**
 * @module Builds the login of a step in a module that runs on its caller's hosts. The module passes the caller's login
 * on as one object, and names only the settings that it overrides.
 */
import { isDeepStrictEqual } from "node:util";
import {
  isJumpPathSetting,
  jumpHostSecrets,
  jumpHostSettingNames,
  jumpPathSettings,
} from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { HostSettingsSummary } from "./hosts.ts";
import type { SshSettingCandidate } from "./ssh-proxy-settings.ts";

/** Describes hosts that each carry a complete login in their `ssh` attribute. */
export const inheritedHosts: HostSettingsSummary = {
  areInherited: true,
  settings: new Set(),
  nonNull: new Set(),
  secrets: [],
  jumpHostSettings: new Set(jumpHostSettingNames.filter((name) => !jumpHostSecrets.includes(name))),
  names: undefined,
};

/** Builds the value of one setting in a caller's login, which contains only the settings that the caller uses. */
export const buildInheritedSetting = (
  login: Expression,
  name: string,
  build: SyntaxNodeBuilder,
): SshSettingCandidate => ({
  expression: build.call(
    "try",
    build.attributeOf(login, name),
    name === "bastion" ? build.tuple([]) : build.nullValue(),
  ),
  nonNull: name === "bastion",
});

/**
 * Builds an object with a caller's login and the overrides of a module, such as
 * `merge(each.value.ssh, { become_user = "postgres" })`.
 *
 * @param resolved the effective value of each setting
 * @param inherited the value that each setting has if the module does not set it
 */
export function mergeInheritedLogin(
  login: Expression,
  resolved: Readonly<Record<string, Expression>>,
  inherited: Readonly<Record<string, Expression>>,
  build: SyntaxNodeBuilder,
): Expression {
  const isOverridden = (name: string) => !isDeepStrictEqual(resolved[name], inherited[name]);
  // The settings that select a route are overridden as a group.
  const routes = jumpPathSettings.some(isOverridden) ? jumpPathSettings : [];
  const names = [
    ...Object.keys(resolved).filter((name) => !isJumpPathSetting(name) && isOverridden(name)),
    ...routes,
  ];
  if (names.length === 0) return login;
  const overrides = Object.fromEntries(names.map((name) => [name, resolved[name] ?? build.nullValue()]));
  return build.call("merge", login, build.object(overrides));
}
