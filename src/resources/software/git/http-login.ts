/** @module Passes an HTTP login to git through a temporary credential helper. See gitcredentials(7). */

import { definiteValue, type Planned, raw, type Script, script } from "../../framework/index.ts";
import type { GitSettings } from "./schema.ts";

export type HttpLoginSettings = Pick<Planned<GitSettings>, "login_user" | "login_password">;

const helper = String.raw`!f() { [ "$1" != get ] || printf 'username=%s\npassword=%s\n' "$C3X_GIT_USER" "$C3X_GIT_PASSWORD"; }; f`;

/**
 * Returns shell code that lets git log in to the server of a URL. Git does not use the helper for other servers, even
 * after a redirect. The empty entry disables the owner's helpers for this server, which could store the password.
 */
export function exportHttpLogin(settings: HttpLoginSettings, url: string): Script {
  const password = definiteValue(settings.login_password);
  const server = /^https?:\/\/[^/]+/i.exec(url)?.[0];
  if (password === undefined || server === undefined) return raw("");
  const key = `credential.${server}.helper`;
  return script`export C3X_GIT_USER=${definiteValue(settings.login_user) ?? "git"} C3X_GIT_PASSWORD=${password}
export GIT_CONFIG_COUNT=2 GIT_CONFIG_KEY_0=${key} GIT_CONFIG_VALUE_0='' GIT_CONFIG_KEY_1=${key} GIT_CONFIG_VALUE_1=${helper}`;
}
