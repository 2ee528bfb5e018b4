/**
 * @module Warns about a new host name that makes sudo hang. With `fqdn` in sudoers(5), which is Debian's default, sudo
 * looks up the host's own name at every start.
 */

import {
  type Claim,
  defineHostCheck,
  defineSystemQuery,
  getFacts,
  getKeyPath,
  type HostCheck,
  script,
  warningAt,
} from "../../framework/index.ts";

/** The time in seconds after which a lookup counts as unanswered. The resolver itself waits 5 s for each attempt. */
const lookupTimeout = "3";

/**
 * Reports whether sudo would wait for a name. systemd's NSS modules and its stub resolver answer for the host's own name,
 * but only once it is set, so a lookup says nothing about them.
 */
const query = defineSystemQuery<boolean, string, { readonly name: string }>({
  subject: ({ name }) => name,
  files: () => [],
  buildScript: (names) => script`c3x_resolves_own_name() {
  services=$(sed -n 's/#.*//; s/^hosts://p' /etc/nsswitch.conf 2>/dev/null)
  for service in $services; do
    case $service in
      myhostname | resolve) timeout ${lookupTimeout} getent -s "$service" hosts localhost >/dev/null 2>&1 && return ;;
      dns) break ;;
    esac
  done
  grep -qs '^nameserver[[:space:]]*127\.0\.0\.53' /etc/resolv.conf
}
if [ -n "$SUDO_UID" ] && ! c3x_resolves_own_name; then
  for name in ${names}; do
    timeout ${lookupTimeout} getent ahosts "$name" >/dev/null 2>&1
    case $? in 124 | 143) ;; *) continue ;; esac
    if [ "$(id -u)" != 0 ] || LC_ALL=C sudo -V | grep -q 'fully-qualified'; then c3x_section "hangs $name" yes; fi
  done
fi`,
  facts: (_, sections, name) => sections.has(`hangs ${name}`),
});

/** Returns the check for a step that is about to set the name in the running kernel. */
export const checkNameLookup = (name: string): HostCheck =>
  defineHostCheck(
    { type: "host name lookup", read: { query } },
    {
      object: { name },
      evaluate(found, plannedClaims) {
        if (getFacts(found) !== true) return [];
        if (plannedClaims?.("path").some((claim) => mayAddToHostsFile(claim, name))) return [];
        const detail = `${name} is not in /etc/hosts, and the host's name server did not answer within ${lookupTimeout} s. sudo looks up the host name whenever it starts, so later steps and runs may time out. Add a hosts_entry step for ${name} before this step.`;
        return [warningAt("name", "host-name-lookup-hangs", "sudo cannot resolve the new host name", detail)];
      },
    },
  );

/** Checks whether a planned change writes a name to `/etc/hosts`, or writes content that is not known. */
function mayAddToHostsFile({ key, edit }: Claim, name: string): boolean {
  if (edit === undefined || getKeyPath(key) !== "/etc/hosts") return false;
  const content = edit(Buffer.alloc(0))?.toString("utf8") ?? "";
  return content === "" || content.toLowerCase().split(/\s+/).includes(name.toLowerCase());
}
