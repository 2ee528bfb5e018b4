/**
 * @module The host's time zone: localtime(5). No process is started while it is as wanted.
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

/** Zones have the configured name where they are the same zone: `Etc/UTC` is `UTC`. */
export interface TimezoneFacts {
  /** By `/etc/localtime`. */
  readonly zone: string;
  /** By Debian's `/etc/timezone`, which Java reads first; undefined where there is none. */
  readonly recorded: string | undefined;
  /** The host's zones, only where the configured one is not among them. */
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
