/**
 * @module Predicts which global sshd options would block the run's login. The result is only used for a plan warning.
 * During the apply, a second login tests the change.
 */
import { type RunLogin, wildcardRegExp } from "../../framework/index.ts";
import { type ConfigFiles, globalOptions } from "./config.ts";

/**
 * Checks whether a name matches a pattern (ssh_config(5), "PATTERNS"). The `@HOST` suffix of a user pattern is ignored.
 */
const matches = (pattern: string, name: string): boolean => wildcardRegExp(pattern.split("@")[0]!).test(name);

/** Returns the keywords, such as `AllowUsers`, whose values would block the run's login. */
export function refusingKeywords(
  files: ConfigFiles,
  { user, key }: RunLogin,
  groups: readonly string[],
): readonly string[] {
  const options = globalOptions(files);
  const words = (keyword: string) =>
    options.get(keyword.toLowerCase())?.flatMap(({ value }) => value.split(/\s+/));
  const lists = (patterns: readonly string[], names: readonly string[]) =>
    patterns.some((pattern) => names.some((name) => matches(pattern, name)));
  const byPassword = key === null;
  const refusals: Readonly<Record<string, (words: readonly string[]) => boolean>> = {
    AllowUsers: (patterns) => !lists(patterns, [user]),
    AllowGroups: (patterns) => !lists(patterns, groups),
    DenyUsers: (patterns) => lists(patterns, [user]),
    DenyGroups: (patterns) => lists(patterns, groups),
    PermitRootLogin: ([value = ""]) =>
      user === "root" && value !== "yes" && (byPassword || !value.endsWith("-password")),
    PubkeyAuthentication: ([value]) => !byPassword && value === "no",
    PasswordAuthentication: ([value]) => byPassword && value === "no",
    ForceCommand: ([value]) => value !== "none",
  };
  return Object.keys(refusals).filter((keyword) => {
    const set = words(keyword);
    return set !== undefined && refusals[keyword]!(set);
  });
}
