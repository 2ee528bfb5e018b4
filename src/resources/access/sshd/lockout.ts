/**
 * @module Predicts which global sshd options would lock Conn3x out of the host. The prediction is only used for a plan
 * warning. The apply tests the change with a real second login.
 */
import { type RunLogin, wildcardRegExp } from "../../framework/index.ts";
import { collectGlobalOptions, type SshdConfigLinesByPath } from "./config.ts";

/**
 * Checks whether a user or group name matches an OpenSSH wildcard pattern (see PATTERNS in ssh_config(5)). Any `@HOST`
 * suffix in the pattern is ignored.
 */
const matchesPattern = (pattern: string, name: string): boolean =>
  wildcardRegExp(pattern.split("@")[0]!).test(name);

/** Returns the sshd keywords, such as `AllowUsers`, whose values would prevent Conn3x from logging in. */
export function findBlockingKeywords(
  files: SshdConfigLinesByPath,
  { user, key }: RunLogin,
  groups: readonly string[],
): readonly string[] {
  const options = collectGlobalOptions(files);
  const getValues = (keyword: string) =>
    options.get(keyword.toLowerCase())?.flatMap(({ value }) => value.split(/\s+/));
  const matchesAny = (patterns: readonly string[], names: readonly string[]) =>
    patterns.some((pattern) => names.some((name) => matchesPattern(pattern, name)));
  const byPassword = key === null;
  const refusals: Readonly<Record<string, (words: readonly string[]) => boolean>> = {
    AllowUsers: (patterns) => !matchesAny(patterns, [user]),
    AllowGroups: (patterns) => !matchesAny(patterns, groups),
    DenyUsers: (patterns) => matchesAny(patterns, [user]),
    DenyGroups: (patterns) => matchesAny(patterns, groups),
    PermitRootLogin: ([value = ""]) =>
      user === "root" && value !== "yes" && (byPassword || !value.endsWith("-password")),
    PubkeyAuthentication: ([value]) => !byPassword && value === "no",
    PasswordAuthentication: ([value]) => byPassword && value === "no",
    ForceCommand: ([value]) => value !== "none",
  };
  return Object.keys(refusals).filter((keyword) => {
    const set = getValues(keyword);
    return set !== undefined && refusals[keyword]!(set);
  });
}
