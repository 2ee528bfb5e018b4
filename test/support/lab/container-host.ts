/**
 * @module The host of the matrix that is not built from Debian packages: Alpine, or the container image that
 * `CONN3X_TEST_IMAGE` names. Conn3x reaches it with `podman exec`, so it needs no SSH server.
 */
import { generateKeyPairSync } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ContractHost } from "../../../src/sdk/testing/fixture.ts";
import { programCache } from "../../engines/programs.ts";
import { type Container, podman, startContainer } from "./container.ts";
import { run } from "./run.ts";

/** The image that the user selected, or undefined for Alpine. */
export const selectedImage = process.env.CONN3X_TEST_IMAGE || undefined;

const source = selectedImage ?? join(programCache, "alpine-3.23/root");
const idle = ["sleep", "infinity"];

/** Returns the names of the programs in the image, without booting it. */
export async function listImagePrograms(): Promise<ReadonlySet<string>> {
  const container = await startContainer(source, idle);
  try {
    return new Set((await container.must("ls /bin/ /sbin/ /usr/bin/ /usr/sbin/")).split("\n"));
  } finally {
    await container.remove();
  }
}

/**
 * Only `/proc/sys/net` becomes writable. Like the host name and the mounts, it belongs to a namespace of the container,
 * so no case can change the test machine.
 */
const setUp = `set -e
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,rw /proc/sys/net
umount /etc/hostname
echo lab >/etc/hostname
# Without a network, musl waits five seconds for each name that is not in this file.
printf '127.0.0.1 localhost\\n127.0.1.1 lab one.example.com two\\n' >/etc/hosts
mkdir -p /srv
for user in deploy plain; do
  id $user || useradd -m $user || adduser -D $user
done
[ ! -d /etc/sudoers.d ] || { echo 'deploy ALL=(ALL:ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy; chmod 440 /etc/sudoers.d/deploy; }
[ -d /run/systemd/system ] || exit 0
for unit in lab-web lab-worker; do
  printf '[Service]\\nExecStart=/bin/sleep infinity\\nExecReload=/bin/true\\n[Install]\\nWantedBy=multi-user.target\\n' >/usr/lib/systemd/system/$unit.service
done
systemctl daemon-reload`;

/** Returns the script that completes Alpine. It signs the lab's packages with a new key. */
function buildAlpineSetUp(): string {
  const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  return `echo '${privateKey.export({ type: "pkcs8", format: "pem" })}' >/root/lab.rsa
echo '${publicKey.export({ type: "spki", format: "pem" })}' >/etc/apk/keys/lab.rsa.pub
for try in $(seq 300); do [ "$(cat /run/openrc/softlevel)" != default ] || break; sleep 0.1; done
${readFileSync(join(import.meta.dirname, "alpine.sh"), "utf8")}`;
}

/**
 * Boots the image and adds the lab's users and services. Conn3x logs in as `deploy` if the image has sudo, and as root
 * otherwise. The caller must remove the container.
 *
 * @param programs the result of {@link listImagePrograms}
 */
export async function startContainerHost(
  programs: ReadonlySet<string>,
): Promise<ContractHost & Pick<Container, "must" | "remove">> {
  const { name, must, remove } = await startContainer(source, programs.has("init") ? undefined : idle, [
    "--cap-add=SYS_ADMIN",
    "--security-opt=apparmor=unconfined",
    "--no-hosts",
    "--hostname=lab",
  ]);
  try {
    await must(setUp);
    if (selectedImage === undefined) await must(buildAlpineSetUp());
  } catch (error) {
    await remove();
    throw error;
  }
  const become = programs.has("sudo");
  let roots = 0;
  return {
    must,
    remove,
    ssh: {
      address: name,
      user: become ? "deploy" : "root",
      become,
      exec_command: [podman, "exec", "-i", "--user=%r", "%h"],
    },
    shell: async (script) => (await run([podman, "exec", name, "/bin/sh", "-c", script])).status,
    async makeRoot() {
      const root = `/srv/case${++roots}`;
      await must(`mkdir -m 0710 ${root}`);
      return root;
    },
  };
}
