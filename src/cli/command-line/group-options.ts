/** @module Divides a long list of options into sections for the help, the reference and the manual page. */
import { filterVisibleOptions, type OptionSpec } from "./option.ts";

/** The names of the shared options under each heading, with the usual ones first. */
const sections = Object.entries({
  Options: "auto-approve var var-file limit step become ask-become-pass",
  "Selection options": "tags skip-tags circuit target exclude with-earlier",
  "Options for hosts without a configuration":
    "host inventory vault-password-file user private-key known-hosts",
  "Planning options": "replace adopt destroy refresh-only refresh keep-going run-once-on",
  "Output options": "expand json format out plan-json diff show-replace-steps compact-warnings v log",
  "Analyzer options": "analyzer findings allow-analyzer-overrides",
  "Execution options": "engine parallelism state lock-timeout input no-exec",
  "Worker options (preview)": "local signing-key confirm-canary",
}).map(([heading, names]) => [heading, names.split(" ")] as const);

/**
 * Returns the headings for a command with their options. Up to 16 options stay under one heading. In a longer list, the
 * options that no section names belong to the command itself, and end the first section.
 */
export function groupOptions(
  specs: readonly OptionSpec[],
): readonly (readonly [string, readonly OptionSpec[]])[] {
  if (filterVisibleOptions(specs).length <= 16) return [["Options", specs]];
  const own = specs.filter(({ name }) => !sections.some(([, names]) => names.includes(name)));
  return sections
    .map(([heading, names], i) => {
      const shared = names.flatMap((name) => specs.filter((spec) => spec.name === name));
      return [heading, i === 0 ? [...shared, ...own] : shared] as const;
    })
    .filter(([, options]) => options.length > 0);
}
