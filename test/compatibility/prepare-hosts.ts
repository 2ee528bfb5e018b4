/** @module Installs the programs that the frozen configuration needs on its two hosts. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { LabHost } from "../support/lab/host.ts";
import { compatibilityDirectory } from "./frozen-releases.ts";

const install = "DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends";

const readScript = (path: string): string => readFileSync(join(compatibilityDirectory, "..", path), "utf8");

/** Prepares the host of the circuit `web`. The archive of a release contains only the files that change later. */
export const prepareWebHost = (host: LabHost): Promise<string> =>
  host.must(`set -e
${install} nftables
systemctl enable nftables
ln -s /usr/bin/busybox /usr/bin/wget
# The archive cannot record a deletion.
rm /etc/issue.net`);

/** Serves an archive at http://127.0.0.1:8080/app.tar, with its checksum in SHA256SUMS. */
export const serveArchive = (host: LabHost): Promise<string> =>
  host.must(`set -e
mkdir /run/www; cd /run/www
echo 1 >version; tar -cf app.tar version; sha256sum app.tar >SHA256SUMS
systemd-run -q -p Type=forking busybox httpd -p 8080 -h /run/www`);

/** Prepares the host of the circuit `db`. */
export async function prepareDatabaseHost(host: LabHost): Promise<void> {
  await host.must(`engines=podman\n${readScript("support/lab/container-engines.sh")}`);
  await host.must("cat >/usr/bin/snap; chmod +x /usr/bin/snap", readScript("e2e/software/snap-stand-in.sh"));
  await host.must(`set -e
${install} acl git libcap2-bin mariadb-server openssl postgresql python3-venv
systemctl start mariadb postgresql
touch /run/snapd.socket
truncate -s 8M /srv/disk.img
mkdir /srv/vendor; touch /srv/vendor/Packages
git init -q /srv/origin
git -C /srv/origin -c user.name=Test -c user.email=test@localhost commit -q --allow-empty -m First`);
}
