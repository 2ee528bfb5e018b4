/** @module Selects the contract cases for Alpine and for other container images, which cannot install packages. */
import type { LifecycleCase } from "../../src/sdk/testing/lifecycle-case.ts";
import { contracts, labCases, lifecycleCases } from "./kinds.ts";

/** The kinds whose lab cases run in a container, with the programs that they need beyond the standard utilities. */
const neededPrograms: Readonly<Record<string, readonly string[]>> = {
  authorized_key: [],
  block: [],
  cron: ["crontab", "systemctl"],
  fragments: [],
  group: ["gpasswd"],
  hostname: ["hostname"],
  // The case needs the getent of glibc, which comes with iconvconfig.
  hosts_entry: ["getent", "iconvconfig"],
  ini: [],
  json_value: [],
  known_host: ["ssh-keygen"],
  mount: ["findmnt"],
  replace: [],
  service: ["init", "systemctl"],
  service_action: ["init", "systemctl"],
  ssh_config_option: ["ssh"],
  sudoers: ["sudo"],
  sysctl: ["sysctl"],
  systemd_unit: ["init", "systemctl"],
  timer: ["init", "systemctl"],
  toml_value: [],
  tree: [],
  yaml_value: [],
};

/** Returns the cases that can run in an image with the given programs. */
export const selectImageCases = (programs: ReadonlySet<string>): readonly LifecycleCase[] => [
  ...lifecycleCases.filter(({ type }) => !contracts.get(type)!.labLife?.length),
  ...labCases.filter(({ type }) =>
    neededPrograms[type.replace("conn3x_", "")]?.every((name) => programs.has(name)),
  ),
];

/** Returns the first lab case of a kind, with other scripts or settings. */
const adapt = (kind: string, changes: Partial<LifecycleCase> = {}): LifecycleCase => ({
  ...labCases.find(({ type }) => type === `conn3x_${kind}`)!,
  ...changes,
});

const job = { name: "backup", crontab: "plain", schedule: "30 2 1 1 *", command: "true" };
const repository = { name: "vendor", url: "file:///srv/one" };
const repositoryFile = "/etc/apk/repositories.d/vendor.list";

/** The cases that need the additions of `alpine.sh`, or whose scripts use apk, OpenRC and BusyBox instead of Debian's programs. */
export const alpineCases: readonly LifecycleCase[] = [
  adapt("archive"),
  adapt("cron", {
    prepare: () => "rc-update add crond default && rc-service crond start",
    settings: () => job,
    edited: () => ({ ...job, schedule: "@yearly" }),
    drift: { script: () => "sed -i s/true/false/ /etc/crontabs/plain", paths: ["command"] },
    proof: () => "crontab -l -u plain | grep -x '30 2 1 1 [*] .*true'",
  }),
  adapt("download"),
  adapt("group", { drift: { script: () => "addgroup news ops", paths: ["members[1]"] } }),
  adapt("hosts_entry", { proof: () => "getent hosts db | grep '^192.0.2.1 '" }),
  adapt("mount", {
    proof: () =>
      "grep '/mnt/contract.*noexec.*size=1024k' /proc/mounts && grep '/mnt/contract.*noexec' /etc/fstab",
  }),
  adapt("package", {
    settings: () => ({ name: "conn3x-demo", version: "1.0-r0" }),
    edited: () => ({ name: "conn3x-demo", version: "2.0-r0" }),
    drift: { script: () => "apk del conn3x-demo", paths: ["version", "state"] },
    proof: () => "grep -x 1.0-r0 /usr/share/conn3x-demo/version",
  }),
  adapt("package", {
    title: "list",
    settings: () => ({ names: ["conn3x-two", "conn3x-one"] }),
    edited: () => ({ names: ["conn3x-one", "conn3x-two"], state: "purged" }),
    drift: { script: () => "apk del conn3x-one", paths: ["names[1]"] },
    proof: () => "apk info -e conn3x-one && apk info -e conn3x-two",
  }),
  adapt("package_upgrade", {
    prepare: () => "apk add conn3x-lib=1.0-r0 && apk add conn3x-lib",
    drift: { script: () => "apk add conn3x-lib=1.0-r0 && apk add conn3x-lib", paths: ["pending_changes[0]"] },
  }),
  adapt("release_directory"),
  adapt("repository", {
    prepare: () => "ln -s lab-apk /srv/one && ln -s lab-apk /srv/two",
    settings: () => repository,
    edited: () => ({ ...repository, url: "file:///srv/two" }),
    drift: { script: () => `sed -i s/one/three/ ${repositoryFile}`, paths: ["rendered"] },
    proof: () => `grep -x file:///srv/one ${repositoryFile}`,
  }),
  adapt("service", {
    drift: {
      script: () => "rc-service lab-worker stop && rc-update del lab-worker default",
      paths: ["running", "enabled"],
    },
    proof: () => "rc-service lab-worker status && rc-update show default | grep lab-worker",
  }),
  adapt("service_action", { prepare: () => "rc-service lab-web start" }),
  adapt("user", {
    settings: () => ({ name: "webapp", shell: "/bin/ash", groups: ["adm"] }),
    drift: { script: () => "addgroup webapp wheel", paths: ["groups[1]"] },
  }),
];
