/** @module Describes the protections that end when a drop-in file is removed. */
import { describeLostSshdSettings, knownEntries, type Planned, type Stored } from "../../framework/index.ts";
import type { SshdSettings } from "./schema.ts";

/** sshd combines all lines of such a list (sshd_config(5)), so it admits fewer users when one of several lines is removed. */
const allowListKeyword = /^allow(users|groups)$/;

/** Implements `removal.weakens`. `remaining` has the settings of the steps that stay on the host. */
export function describeLostSettings(
  prior: Stored<SshdSettings>,
  remaining: readonly Planned<SshdSettings>[],
): readonly string[] {
  const remainingLists = remaining
    .filter(({ match }) => match === prior.match)
    .flatMap(({ settings }) => knownEntries(settings))
    .map(([keyword]) => keyword.toLowerCase())
    .filter((keyword) => allowListKeyword.test(keyword));
  const settings = Object.entries(prior.settings ?? {});
  return describeLostSshdSettings(
    settings.filter(([keyword]) => !remainingLists.includes(keyword.toLowerCase())),
  );
}
