import { expect, test } from "vitest";
import { parseCommandInputs } from "./mentions.ts";

test.for([
  ["wg pubkey </etc/wireguard/wg0.key", ["/etc/wireguard/wg0.key"]],
  ["exec '/usr/bin/openssl' 'x509' '-in' '/etc/ssl/a.crt'", ["/etc/ssl/a.crt"]],
  ["app --config=/etc/app/*.conf 2>/dev/null", ["/etc/app"]],
  ["true && /opt/app/bin/version | sh /opt/app/filter", []],
  ["df / /srv; curl http://localhost/api/version", []],
] as const)("finds the files that %s reads", ([command, paths]) => {
  expect(parseCommandInputs(command).paths).toEqual(paths);
});
