/**
 * @module Reads the host's time zone. See localtime(5). The query needs only shell builtins if `/etc/localtime` already
 * links to the desired zone.
 */

import {
  buildSectionsScript,
  definiteValue,
  type FactQuery,
  type MaybeUnknown,
  parseSections,
  script,
  splitNonEmptyLines,
} from "../../framework/index.ts";

export const zoneDirectory = "/usr/share/zoneinfo";

/**
 * The time zone of a host. If the host uses an alias of the configured zone, such as `Etc/UTC` for `UTC`, the
 * configured name is reported.
 */
export interface TimezoneFacts {
  /** The time zone according to `/etc/localtime`. */
  readonly zone: string;
  /** The time zone in Debian's `/etc/timezone`, which Java reads first. It is undefined if that file does not exist. */
  readonly recorded: string | undefined;
  /**
   * The names of all time zones on the host, for "did you mean" suggestions. Undefined if the configured zone exists.
   */
  readonly choices: readonly string[] | undefined;
}

export const timezoneFacts: FactQuery<TimezoneFacts, string, { readonly name: MaybeUnknown<string | null> }> =
  {
    subject: ({ name }) => definiteValue(name) ?? "",
    buildScript: (names) =>
      buildSectionsScript(script`zones=${zoneDirectory}
for name in ${names}; do
  c3x_section "zone $name"
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
  if [ /etc/localtime -ef "$zones/$name" ]; then printf %s "$name"
  elif [ -L /etc/localtime ]; then readlink /etc/localtime
  elif ! [ -e /etc/localtime ]; then printf UTC
  elif cmp -s /etc/localtime "$zones/$name"; then printf %s "$name"
  else printf '(a copy of another zone)'
  fi
  if [ -f /etc/timezone ]; then
    read -r recorded </etc/timezone
    # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
    if [ "$zones/$recorded" -ef "$zones/$name" ]; then recorded=$name; fi
    c3x_section "recorded $name" "$recorded"
  fi
  # shellcheck disable=SC2015 # The loop goes on with this item only if all conditions hold.
  [ -n "$name" ] && ! [ -f "$zones/$name" ] || continue
  c3x_section "choices $name"
  for zone in "$zones"/[A-Z]* "$zones"/[A-Z]*/* "$zones"/[A-Z]*/*/*; do
    if [ -f "$zone" ]; then printf '%s\n' "\${zone#"$zones"/}"; fi
  done
done`),
    parse(stdout, names) {
      const sections = parseSections(stdout);
      return names.map((name) => ({
        state: "present",
        facts: {
          zone: (sections.get(`zone ${name}`) ?? "").trim().replace(/^.*\/zoneinfo\//, ""),
          recorded: sections.get(`recorded ${name}`),
          choices: sections.has(`choices ${name}`)
            ? splitNonEmptyLines(sections.get(`choices ${name}`))
            : undefined,
        },
      }));
    },
  };
