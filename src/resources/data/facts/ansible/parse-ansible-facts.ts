/**
 * @module Derives the facts that Ansible's `setup` module reports, with Ansible's names and values. A fact that cannot
 * be determined exactly is omitted, so that using it is an error. test/e2e/system/ansible-facts.test.ts compares the result
 * with that of Ansible.
 */

import type { Plain } from "../../../framework/index.ts";
import { isAddress, isName } from "../shared/validate-facts.ts";
import {
  type FactLines,
  type FactValues,
  type OptionalFacts,
  omitMissing,
  validName,
  validText,
} from "./fact-lines.ts";
import { parseDistribution } from "./parse-distribution.ts";
import { parseInterfaces } from "./parse-interfaces.ts";
import { parseVirtualization } from "./parse-virtualization.ts";

/**
 * Parses the output of `facts.sh` and `ansible-facts.sh` into the `ansible` fact.
 *
 * @param osRelease the variables of os-release(5)
 */
export function parseAnsibleFacts(getLines: FactLines, osRelease: ReadonlyMap<string, string>): FactValues {
  const text = (tag: string) => getLines(tag)[0] ?? "";
  const exists = (path: string) => getLines("exists").some((line) => line.endsWith(path));
  const [nodename = "", kernel, machine = ""] = text("uname").split(" ");
  const [system, ...kernelVersion] = text("system").split(" ");
  const [vendor, product] = text("dmi").split("|");
  const mebibytes = (tag: string) => Math.floor(Number.parseInt(text(tag), 10) / 1024) || 0;
  const manager = validName(text("package_manager"));
  return omitMissing({
    ...parseInterfaces(getLines),
    ...parseDistribution(getLines, osRelease),
    ...parseVirtualization(getLines),
    ...parseNames(nodename, getLines("reverse")[0]),
    ...parseProcessors(getLines, machine),
    ...parseAccount(text("account")),
    ...parsePython(text("python")),
    system: validName(system),
    kernel: validName(kernel),
    kernel_version: validText(kernelVersion.join(" ")),
    machine: validName(machine),
    architecture: /^i[3-6]86$/.test(machine) ? "i386" : validName(machine),
    machine_id: validName(text("dbus_id") || text("machine_id")),
    system_vendor: validText(vendor),
    product_name: validText(product),
    memtotal_mb: mebibytes("MemTotal"),
    swaptotal_mb: mebibytes("SwapTotal"),
    pkg_mgr:
      exists("/ostree-booted") || manager === "yum" || manager === "none"
        ? undefined
        : exists("dnf5")
          ? "dnf5"
          : manager,
    service_mgr: parseServiceManager(text("process"), text("init_system")),
    selinux: exists("/libselinux.so.1")
      ? parseSelinux(getLines)
      : { status: "Missing selinux Python library" },
    apparmor: { status: exists("/apparmor") ? "enabled" : "disabled" },
    fips: text("fips") === "1",
    dns: parseResolver(getLines("resolver")),
    lsb: parseLsb(getLines("lsb")),
    env: omitMissing({ HOME: validText(text("home")) }),
    local: exists(".fact") ? undefined : {},
  });
}

/** @param reverse the line of getent(1) for the host's address, which is empty if the hostname does not resolve */
function parseNames(nodename: string, reverse: string | undefined): OptionalFacts {
  const names = reverse?.split(/\s+/).slice(1);
  const fqdn = names && validName(names.find((name) => name.includes(".")) ?? names[0] ?? nodename);
  return {
    nodename: validName(nodename),
    hostname: validName(nodename)?.split(".")[0],
    fqdn,
    domain: fqdn?.split(".").slice(1).join("."),
  };
}

function parseProcessors(getLines: FactLines, machine: string): OptionalFacts {
  const values = (key: string) =>
    getLines("cpuinfo").flatMap((line) => (line.startsWith(key) ? Number(line.split(":")[1]) : []));
  const cpus = Number(getLines("cpus")[0]);
  const [sockets, [cores = 1, otherCores], [siblings = 1]] = [
    values("physical id").length,
    values("cpu cores"),
    values("siblings"),
  ];
  const [count, threads] = [sockets || cpus, Math.round(siblings / cores)];
  // Ansible counts differently on mainframes and under Xen.
  const isExact =
    otherCores === undefined && machine !== "s390x" && Number.isInteger(count * threads * cores);
  const isXen = getLines("exists").includes("/proc/xen");
  return {
    processor_nproc: Number.parseInt(getLines("nproc")[0] ?? "", 10) || undefined,
    processor_vcpus: isXen ? cpus || undefined : isExact ? count * cores * threads : undefined,
    ...(isExact &&
      !isXen && { processor_count: count, processor_cores: cores, processor_threads_per_core: threads }),
  };
}

function parseAccount(line: string): OptionalFacts {
  const [, name, uid, gid, directory, shell] =
    /^([^:]+):[^:]*:(\d{1,10}):(\d{1,10}):[^:]*:([^:]*):([^:]*)$/.exec(line) ?? [];
  if (name === undefined) return {};
  return {
    user_id: validName(name),
    user_uid: Number(uid),
    user_gid: Number(gid),
    user_dir: validText(directory),
    user_shell: validText(shell),
  };
}

function parsePython(line: string): OptionalFacts {
  const [, version] = /^Python (\d{1,3}\.\d{1,3}\.\d{1,3})$/.exec(line) ?? [];
  if (version === undefined) return {};
  const [major, minor, micro] = version.split(".").map(Number);
  return { python_version: version, python: { version: omitMissing({ major, minor, micro }) } };
}

/** Ansible reports the name of process 1, unless that name is as general as `init` or `sh`. */
function parseServiceManager(process: string, initSystem: string): string | undefined {
  if (process === "systemd") return process;
  if (!/^$|init$|sh$/.test(process)) return undefined;
  return initSystem === "sysv" ? "sysvinit" : ["systemd", "openrc"].find((name) => name === initSystem);
}

function parseSelinux(getLines: FactLines): FactValues {
  const [enforce] = getLines("selinux");
  if (enforce === undefined) return { status: "disabled" };
  const setting = (name: string) =>
    validName(
      getLines("selinux_config")
        .find((line) => line.startsWith(`${name}=`))
        ?.split("=")[1],
    );
  return omitMissing({
    status: "enabled",
    mode: enforce === "1" ? "enforcing" : "permissive",
    config_mode: setting("SELINUX"),
    type: setting("SELINUXTYPE"),
  });
}

/** Unlike the `dns` fact, this keeps the address of the systemd-resolved stub. */
function parseResolver(lines: readonly string[]): FactValues | undefined {
  const dns: Record<string, Plain> = {};
  const nameservers: string[] = [];
  for (const [keyword, ...words] of lines.map((line) => line.split(/\s+/))) {
    if (keyword === "nameserver") {
      if (!words.every((word) => isAddress(word.replace(/%[\w.-]+$/, "")))) return undefined;
      for (const word of words) nameservers.push(word);
      dns.nameservers = nameservers;
    } else if (keyword === "options") {
      const options = words.map((word) => word.split(":"));
      if (!options.flat().every(isName)) return undefined;
      dns.options = Object.fromEntries(options.map(([name, value]) => [name, value ?? true]));
    } else if (keyword === "domain" || keyword === "search" || keyword === "sortlist") {
      if (!words.every((word) => word === "." || isName(word))) return undefined;
      dns[keyword] = keyword === "domain" ? (words[0] ?? "") : words;
    }
  }
  return dns;
}

/** Parses the output of `lsb_release -a` or the content of `/etc/lsb-release`. */
function parseLsb(lines: readonly string[]): FactValues | undefined {
  const pattern = /^(?:Distributor |DISTRIB_)?(id|description|release|codename)[:=]\s*"?([^"]*)"?$/i;
  const entries = lines.flatMap((line) => {
    const [, name, value = ""] = pattern.exec(line) ?? [];
    return name === undefined ? [] : [[name.toLowerCase(), value] as const];
  });
  if (entries.some(([, value]) => validText(value) === undefined)) return undefined;
  const lsb = Object.fromEntries(entries);
  return omitMissing({ ...lsb, major_release: lsb.release?.split(".")[0] });
}
