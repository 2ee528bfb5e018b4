/** @module Prepares the host for nginx and the hand-written service `shop`, and sends requests to them. */
import type { LabHost } from "../../support/lab/host.ts";
import type { Theme } from "../themes/theme.ts";
import { pageNames, type Service } from "./deployment.ts";

/** The file whose creation tells the harness to press Ctrl-C. */
export const interruptMarker = "/run/interrupt";

/** The versions of the certificates and keys. Two renewals reach 3, and 0 is the mismatched one. */
const tlsVersions = [0, 1, 2, 3];

/** `shop check` validates the files. `shop serve PORT` also serves the pages that they had at that moment. */
const shop = `#!/bin/sh
set -eu
cd /etc/shop
pages="main-\${VERSION-}" needs=false provides=false
page() { pages="$pages $1"; }
for file in conf.d/*.conf; do if [ -e "$file" ]; then . "./$file"; fi; done
if $needs && ! $provides; then echo "The library is missing." >&2; exit 1; fi
if [ "$(openssl x509 -pubkey -noout -in certificate.pem)" != "$(openssl pkey -pubout -in key.pem)" ]; then
  echo "The key does not match the certificate." >&2; exit 1
fi
if [ $1 = check ]; then exit; fi
for page in $pages; do printf %s $page >/run/shop/\${page%%-*}; done
exec busybox httpd -p $2 -h /run/shop
`;

/** Returns the script that fails unless the service responds and no page reports an error. */
export const renderHealthCheck = (service: Service["name"]): string =>
  `pages=$(curl -sS ${pageNames.map((page) => getUrl(service, page)).join(" ")}) && ` +
  `case $pages in *-error*) touch ${interruptMarker}; false;; esac`;

function getUrl(service: Service["name"], page: string): string {
  if (service === "shop") return `http://127.0.0.1:8080/${page}`;
  return `${page === "main" ? "https" : "http"}://${page}.localhost/`;
}

export const badCommitsTheme: Theme = {
  name: "bad-commits",
  packages: "nginx-light curl openssl",
  templates: [],
  manualChanges: [],
  prepare: `mkdir -p /etc/shop/conf.d
for id in library a b c; do echo "# Edited by steps" | tee /etc/shop/conf.d/edited-$id.conf >/etc/nginx/conf.d/edited-$id.conf; done
cat >/usr/local/bin/shop <<'END'\n${shop}END
chmod 755 /usr/local/bin/shop
for version in ${tlsVersions.join(" ")}; do
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=main.localhost \\
    -keyout key-$version -out certificate-$version
done`,
  restore: `systemctl stop nginx; systemctl stop shop; systemctl daemon-reload; systemctl reset-failed
rm -rf ${interruptMarker} /var/lib/conn3x-changes* /var/tmp/conn3x-changes*`,
};

/** Reads the theme's certificates and keys by names such as `key-1`. */
export async function readTlsFiles(host: LabHost): Promise<Readonly<Record<string, string>>> {
  const names = tlsVersions.flatMap((version) => [`certificate-${version}`, `key-${version}`]);
  const contents = (await host.must(`cd /srv/story; cat ${names.join(" ")}`)).split(/(?=-----BEGIN)/);
  return Object.fromEntries(names.map((name, index) => [name, contents[index]!]));
}

/** Requests every possible page, and returns the bodies of those that the service has, by name. */
export async function requestPages(
  host: LabHost,
  service: Service["name"],
): Promise<Readonly<Record<string, string>>> {
  const names = ["main", ...pageNames];
  const { stdout } = await host.exec(
    `curl -ks -m 5 -w '\\n' ${names.map((name) => getUrl(service, name)).join(" ")}`,
  );
  return Object.fromEntries([...stdout.matchAll(/^(\w+)-\w*$/gm)].map(([body, name]) => [name, body]));
}

/** Restarts a service. If that fails, it returns the first line that the service has logged. */
export async function restartService(host: LabHost, service: Service["name"]): Promise<string | undefined> {
  if ((await host.exec(`systemctl restart ${service}`)).status === 0) return undefined;
  const invocation = `$(systemctl show -p InvocationID --value ${service})`;
  const { stdout } = await host.exec(`journalctl -o cat _SYSTEMD_INVOCATION_ID=${invocation}`);
  return stdout.split("\n")[0] || "the service logged nothing";
}
