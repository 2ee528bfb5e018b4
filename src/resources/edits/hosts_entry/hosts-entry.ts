/**
 * @module `conn3x_hosts_entry`: the addresses of one name in `/etc/hosts`.
 *
 * Faults of Puppet's `host`, Salt's `host.present` and hand-written `lineinfile` tasks that it avoids: no IPv4 and IPv6 address
 * for one name; an old line that stays and wins; `localhost` lost with a name on its line; `db` taken for `db2`.
 *
 * Reported in saltstack/salt#29313, #49392, ansible/ansible#4926.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName } from "../../framework/name-id.ts";
import { obstacle } from "../../framework/obstacles.ts";
import type { PathSubject } from "../../framework/paths/subject.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { checkPresence, filePart } from "../../framework/text/file-part.ts";
import type { TextFile } from "../../framework/text/text-file.ts";
import { hostsPart, sameWords } from "./edit.ts";
import { hostsEntrySchema } from "./schema.ts";

export const hostsEntryKind: StepKind<TextFile, PathSubject> = {
  role: "step",
  name: "hosts_entry",
  type: "conn3x_hosts_entry",
  example: `step "database" {
  hosts_entry {
    name      = "db.example.com"
    addresses = ["192.0.2.10", "2001:db8::10"]
    aliases   = ["db"]
  }
}`,
  schema: hostsEntrySchema,
  id: { from: ["name"], of: ({ name }) => String(name).toLowerCase() },
  imported: importName,
  check: (config) => [...checkPresence(config, ["addresses"]), ...checkLocalhost(config)],
  ...filePart(hostsPart),
};

const localhost = /^(?:localhost[46]?(?:\.localdomain[46]?)?|ip6-localhost|ip6-loopback)\.?$/i;

/** Programs send credentials to `localhost` without encryption, and a host can report that as its name (RFC 6761, 6.3). */
function checkLocalhost({ name = null, aliases, addresses }: PlainObject): readonly Diagnostic[] {
  const isLoopback = (address: string) => address.startsWith("127.") || sameWords([address], ["::1"]);
  const names = [...stringsOf([name]), ...stringsOf(aliases)];
  if (!names.some((one) => localhost.test(one)) || stringsOf(addresses).every(isLoopback)) return [];
  const detail =
    "The name or an alias is a name of localhost, which must only have the addresses 127.0.0.0/8 and ::1. If it comes from the facts of a host, set that host's name first.";
  return [obstacle("addresses", "invalid-localhost-address", "Invalid address for localhost", detail)];
}
