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
import { sameWords } from "./edit.ts";

const badHostName = (name: string, show: Show): string | undefined =>
  /^\w[\w.-]*$/.test(name) && isIP(name) === 0
    ? undefined
    : `must name a host with letters, digits, hyphens and dots${show(`, not "${name}"`)}`;

export type HostsEntrySettings = typeof hostsEntrySettings;

export const hostsEntrySettings = {
  name: string({ required: true, identity: true, description: "The host name.", check: badHostName }),
  addresses: stringList({
    optional: true,
    observed: true,
    equivalent: sameWords,
    description:
      "All of its IPv4 and IPv6 addresses, one line each. The name is taken out of lines with other addresses. Needed unless `state` is `absent`.",
    check(addresses, show) {
      if (addresses.length === 0) return 'must not be empty: to remove the name set state = "absent"';
      const bad = addresses.find((address) => isIP(address) === 0);
      return bad === undefined ? undefined : `must be IPv4 or IPv6 addresses${show(`, not "${bad}"`)}`;
    },
  }),
  aliases: stringList({
    optional: true,
    observed: true,
    equivalent: sameWords,
    description: "All further names on its lines. Unset: other names keep the addresses that they have.",
    check: (names, show) => names.map((name) => badHostName(name, show)).find(Boolean),
  }),
  state: partPresence(),
  backup,
  unsafe_write: unsafeWrite,
  on_remove: onRemove,
};
