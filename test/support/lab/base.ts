/**
 * @module The base images of the lab hosts. Each is a Debian system that debootstrap builds once, and that all labs on
 * the machine share through a content-addressed cache outside the repository.
 */
import { hash, randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { chmod, mkdir, readdir, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { baseFiles, finishScript } from "./base-files.ts";
import { withLock } from "./lock.ts";
import { unmountAll } from "./mounts.ts";
import { online } from "./online.ts";
import { LabError, must, run } from "./run.ts";

/** The code name of a Debian release for which the lab has an image. */
export type Suite = "bookworm" | "trixie" | "sid";

/**
 * The packages that every host has in addition to Debian's minimal set. Python and full Perl are omitted, because
 * Conn3x must work without them.
 */
const installed = [
  "systemd",
  "systemd-sysv",
  "dbus",
  "openssh-server",
  "sudo",
  "doas",
  "procps",
  "iproute2",
  "cron",
  "locales",
  "busybox",
  "tcsh",
  "zsh",
  // A dependency of fish. fish itself is only unpacked, because its package depends on Python.
  "libpcre2-32-0",
];

const unpacked = ["fish", "fish-common"];

/** The packages that are not installed, but are available from the lab's repository. */
const repositoryPackages = [
  "nginx-light curl jq rsync tree htop",
  // Each kind is tested against the real tool that it runs.
  "git gnupg wget openssl ca-certificates zip unzip xz-utils zstd bzip2 acl attr libcap2-bin kmod debconf-utils",
  "nftables iptables ufw firewalld podman crun netavark docker.io lvm2 xfsprogs btrfs-progs dosfstools",
  "apparmor policycoreutils selinux-utils flatpak python3-venv postgresql mariadb-server strace",
  "dnf zypper rpm createrepo-c pacman-package-manager makepkg",
  // The coreutils that Ubuntu uses by default. They differ from GNU's in ways that scripts must tolerate.
  "rust-coreutils",
  // The services of the ready-made circuits.
  "redis-server chrony unattended-upgrades prometheus-node-exporter restic haproxy",
].flatMap((line) => line.split(" "));

/** The packages of the second repository. */
const serverPackages = [
  "apache2 php-fpm php-mysql php-curl php-gd php-mbstring php-xml php-zip wordpress wordpress-theme-twentytwentythree",
  "certbot pebble postfix libsasl2-modules fail2ban python3-systemd wireguard-tools wireguard-go iputils-ping",
  "netplan.io ifupdown network-manager iptables-persistent udev",
  "keepalived prometheus prometheus-alertmanager prometheus-blackbox-exporter",
].flatMap((line) => line.split(" "));

/** The packages that an image installs and offers in its two repositories. */
type ImagePackages = Readonly<Record<"installed" | "offered" | "servers", string[]>>;

const trixie: ImagePackages = {
  installed: [
    ...installed.map((name) => (name === "doas" ? "opendoas" : name)),
    // These are part of the minimal set in Debian 12, and of every standard installation of Debian 13.
    ...["e2fsprogs", "login", "tzdata"],
    // The programs of the host profiles. Installing these packages does not replace any default program.
    ...["rust-coreutils", "sudo-rs", "dropbear-bin"],
  ],
  offered: [...repositoryPackages, "docker-cli", "aardvark-dns"],
  // Debian 12 has only Compose 1. The second line serves the cloud profile and the production example.
  servers: [
    "docker-compose certbot pebble apache2 php-fpm fail2ban python3-systemd",
    "cloud-init needrestart prometheus promtool",
  ].flatMap((line) => line.split(" ")),
};

const images: Readonly<Record<Suite, ImagePackages>> = {
  bookworm: { installed, offered: repositoryPackages, servers: serverPackages },
  trixie,
  sid: {
    installed: trixie.installed,
    offered: [...trixie.offered, "dnf5", "dnf-plugins-core"],
    servers: ["docker-compose", "certbot", "pebble", "needrestart"],
  },
};

/** Upgrades Debian 13 to Debian unstable. systemd stays, because later versions do not boot with cgroup v1. */
const upgradeToSid = `set -e
sed -i 'p; s/ trixie / sid /' /etc/apt/sources.list
printf 'Package: src:systemd\\nPin: release n=trixie\\nPin-Priority: 1001\\n' >/etc/apt/preferences.d/systemd
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
apt-get -q -o Acquire::Check-Valid-Until=false -o Acquire::Check-Date=false update
DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends --autoremove --purge \\
  -o DPkg::Options::=--force-unsafe-io -o DPkg::Options::=--force-confold dist-upgrade </dev/null
rm /usr/sbin/policy-rc.d
`;

/** The packages that Ansible requires on a host. */
const ansiblePackages = ["python3", "python3-apt"];

export interface BaseOptions {
  /** The Debian release. Defaults to Debian 12. */
  readonly suite?: Suite;
  /** Whether to install Python for benchmarking other tools. This uses a separate base image. */
  readonly peers?: boolean;
  /** Receives progress messages while the base image is built. */
  readonly log?: (line: string) => void;
}

/** Returns the cache directory for base images: `$CONN3X_LAB_CACHE`, or `/var/cache/conn3x-lab` by default. */
export function cacheDirectory(environment: NodeJS.ProcessEnv = process.env): string {
  return environment.CONN3X_LAB_CACHE || "/var/cache/conn3x-lab";
}

/**
 * Returns the directory of the base image. If the image is not cached, it is built first, which takes about 90 seconds.
 * @throws LabError if the build fails. The message includes the last lines of the failed command's output.
 */
export async function ensureBase(options: BaseOptions = {}): Promise<string> {
  const suite = options.suite ?? "bookworm";
  const packages = [...images[suite].installed, ...(options.peers ? ansiblePackages : [])];
  const upgrade = suite === "sid" ? upgradeToSid : "";
  const finish = upgrade + finishScript(images[suite].offered, images[suite].servers, unpacked);
  const definition = JSON.stringify({ suite, packages, finish, baseFiles, arch: process.arch });
  const address = hash("sha256", definition).slice(0, 16);
  const cache = cacheDirectory();
  // Other characters have a special meaning in overlay mount options or are escaped in the mount table.
  if (!/^\/[\w./+-]+$/.test(cache))
    throw new LabError(
      `the lab's cache directory must be an absolute path without special characters: ${JSON.stringify(cache)}`,
    );
  const directory = join(cache, `base-${address}`);
  if (existsSync(directory)) return directory;
  await mkdir(join(cache, "debs"), { recursive: true });
  await withLock(join(cache, `base-${address}.lock`), async () => {
    if (existsSync(directory)) return;
    options.log?.(
      `Building the lab's base image in ${directory}. This takes a minute or two and is only needed once.`,
    );
    const building = `building-${address}-`;
    const abandoned = (await readdir(cache)).filter((entry) => entry.startsWith(building));
    for (const entry of abandoned) await discard(join(cache, entry));
    const temporary = join(cache, `${building}${randomBytes(4).toString("hex")}`);
    try {
      await build(suite, temporary, join(cache, "debs"), packages, finish);
      await rename(temporary, directory);
    } finally {
      await discard(temporary);
    }
  });
  return directory;
}

/** Removes an incomplete base image, including one left by a killed build. */
async function discard(directory: string): Promise<void> {
  // debootstrap mounts /proc inside the image.
  await unmountAll(directory);
  await rm(directory, { recursive: true, force: true });
}

async function build(
  suite: Suite,
  directory: string,
  debs: string,
  packages: readonly string[],
  finish: string,
): Promise<void> {
  const mirror = await configuredMirror();
  await must(
    online([
      "debootstrap",
      "--variant=minbase",
      `--include=${packages.join(",")}`,
      `--cache-dir=${debs}`,
      suite === "sid" ? "trixie" : suite,
      directory,
      ...(mirror === undefined ? [] : [mirror]),
    ]),
  );
  for (const file of baseFiles) await putFile(directory, file.path, file.content, file.mode);
  await must(online(["chroot", directory, "/bin/sh", "-s"]), { input: finish });
}

async function putFile(root: string, path: string, content: string, mode: number): Promise<void> {
  const target = join(root, path);
  await mkdir(dirname(target), { recursive: true });
  await writeFile(target, content);
  await chmod(target, mode);
}

/**
 * Returns `$CONN3X_LAB_MIRROR` or the Debian mirror that this machine's apt uses. Returns undefined if neither is
 * configured, in which case debootstrap uses its default.
 */
export async function configuredMirror(): Promise<string | undefined> {
  const named = process.env.CONN3X_LAB_MIRROR;
  if (named) return named;
  const targets = await run([
    "apt-get",
    "indextargets",
    "--format",
    "$(REPO_URI) $(RELEASE) $(COMPONENT) $(ORIGIN)",
    "Created-By: Packages",
  ]).catch(() => undefined);
  const lines = targets?.status === 0 ? targets.stdout.split("\n") : [];
  return lines
    .map((line) => line.split(" "))
    .find(
      ([, release, component, origin]) =>
        /^[a-z]+$/.test(release ?? "") && component === "main" && origin === "Debian",
    )?.[0];
}
