/**
 * @module Settings of `conn3x_hosts_entry`.
 */

import { isIP } from "node:net";
import {
  backup,
  onRemove,
  partPresence,
  type Show,
  string,
  stringList,
  unsafeWrite,
} from "../../framework/index.ts";
import { haveEquivalentItems } from "./edit.ts";

const checkHostName = (name: string, show: Show): string | undefined =>
  /^\w[\w.-]*$/.test(name) && isIP(name) === 0
    ? undefined
    : `must be a host name that consists of letters, digits, hyphens and dots${show(`, not "${name}"`)}`;

export type HostsEntrySettings = typeof hostsEntrySettings;

export const hostsEntrySettings = {
  name: string({ required: true, identity: true, description: "The host name.", check: checkHostName }),
  addresses: stringList({
    optional: true,
    observed: true,
    equivalent: haveEquivalentItems,
    description:
      "The complete list of IPv4 and IPv6 addresses for the name. Each address is written on its own line, and the name is removed from lines with any other address. It is required unless `state` is `absent`.",
    check(addresses, show) {
      if (addresses.length === 0) return 'must not be empty. To remove the name, set state = "absent"';
      const bad = addresses.find((address) => isIP(address) === 0);
      return bad === undefined
        ? undefined
        : `must contain only IPv4 or IPv6 addresses${show(`, not "${bad}"`)}`;
    },
  }),
  aliases: stringList({
    optional: true,
    observed: true,
    equivalent: haveEquivalentItems,
    keepsOnHost: "value",
    description:
      "The complete list of aliases to write after the host name in `/etc/hosts`. The plan warns if another line, such as Debian's line for `127.0.1.1`, gives an alias a different address. A line can have at most 500 bytes, so give further names their own steps.",
    check: (names, show) => names.map((name) => checkHostName(name, show)).find(Boolean),
  }),
  state: partPresence(),
  backup,
  unsafe_write: unsafeWrite,
  on_remove: onRemove,
};
