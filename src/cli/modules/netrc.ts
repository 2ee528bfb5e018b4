/** @module Finds the login for a server in the user's `.netrc` file. Source: netrc(5). */
import { homedir } from "node:os";
import { join } from "node:path";
import { readRegular } from "../../platform/files/read-regular.ts";

/**
 * Returns a copy of the URL with the login from `$NETRC` or `~/.netrc`, unless it already has one. As in OpenTofu, the
 * machine name must include the port if the URL has one. The `default` entry is ignored, because a configuration could
 * send that login to any server.
 */
export async function withNetrcLogin(url: URL): Promise<URL> {
  if (url.username !== "") return url;
  const text = await readRegular(process.env.NETRC || join(homedir(), ".netrc")).then(String, () => "");
  const tokens = text.replace(/^\s*#.*|^\s*macdef\s(?:.+\n?)*/gm, "").match(/\S+/g) ?? [];
  const login = new URL(url);
  let isMatch = false;
  for (let keyword = tokens.shift(); keyword !== undefined; keyword = tokens.shift()) {
    if (isMatch && (keyword === "machine" || keyword === "default")) break;
    const value = keyword === "default" ? "" : (tokens.shift() ?? "");
    if (keyword === "machine") isMatch = value.toLowerCase() === url.host;
    else if (isMatch && keyword === "login") login.username = encodeURIComponent(value);
    else if (isMatch && keyword === "password") login.password = encodeURIComponent(value);
  }
  return login;
}
