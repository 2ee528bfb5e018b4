/** @module The everyday edit: one site of the `nginx` circuit changes through sudo, and nginx reloads. */
import { renderCircuit } from "./peers/conn3x.ts";
import type { Fleet } from "./peers/tool.ts";

/** The limit for the round trips of the whole run, including the login. */
export const maxEditRoundTrips = 22;

/** The command that prints the response of the site on its host. */
export const fetchSite = `bash -c 'exec 3<>/dev/tcp/127.0.0.1/8080; printf "GET /text\\r\\n" >&3; cat <&3'`;

/** Returns a circuit with one site, which responds with `text`. */
export const renderSite = (fleet: Fleet, text: string): string =>
  renderCircuit(
    fleet,
    `module "nginx" {
  source = "conn3x//nginx"
  sites  = { shop = { port = 8080, root = "/var/www/html", locations = { "= /text" = "return 200 ${text};" } } }
}
`,
  );
