/**
 * @module Parses the output of `facts.sh`.
 */

import { type PartialValues, parseConnection, ResponseError } from "../../framework/index.ts";
import { parseAnsibleFacts } from "./ansible/parse-ansible-facts.ts";
import { parseHardwareFacts } from "./hardware.ts";
import { parseNetworkFacts } from "./network.ts";
import type { FactsSettings } from "./schema.ts";
import { isName, nameOrEmpty } from "./shared/validate-facts.ts";

/**
 * Parses the output of `facts.sh` into the attributes of `conn3x_facts`.
 *
 * @throws ResponseError if the output is incomplete
 */
export function parseFacts(output: string): PartialValues<FactsSettings> {
  const linesByTag = Map.groupBy(output.matchAll(/(?<=^|\n)(\S+?):? +([^\n]*)/g), ([, tag]) => tag);
  const getLines = (tag: string) => (linesByTag.get(tag) ?? []).map(([, , rest]) => rest!.trim());
  const text = (tag: string) => getLines(tag)[0] ?? "";
  const [hostname = "", kernel, architecture = ""] = text("uname").split(" ");
  if (kernel === undefined || !linesByTag.has("reboot"))
    throw new ResponseError("could not be read because the host returned an incomplete response");
  const timezone = text("timezone").replace(/^.*\/zoneinfo\/(?:posix\/)?/, "");
  const osRelease = parseOsRelease(getLines("os"));
  const connection = parseConnection(new Map([["connection", text("connection")]]));
  return {
    os: describeOs(osRelease),
    ansible: parseAnsibleFacts(getLines, osRelease),
    kernel: nameOrEmpty(kernel),
    architecture: nameOrEmpty(architecture),
    hostname: nameOrEmpty(hostname),
    fqdn: nameOrEmpty(text("fqdn")) || nameOrEmpty(hostname),
    ...parseHardwareFacts(getLines),
    ...parseNetworkFacts(getLines),
    mounts: parseMounts(getLines("mount")),
    package_manager: nameOrEmpty(text("package_manager")),
    init_system: nameOrEmpty(text("init_system")),
    machine_id: nameOrEmpty(text("machine_id")),
    reboot_required: text("reboot") === "required",
    selinux: text("selinux") === "" ? "disabled" : text("selinux") === "1" ? "enforcing" : "permissive",
    timezone: timezone.split("/").every(isName) ? timezone : "",
    ssh_connection: {
      client_address: connection?.clientAddress ?? "",
      server_port: connection?.serverPort ?? null,
    },
    logged_in_users: [...new Set(getLines("who").map((line) => line.split(/\s/, 1)[0]!))].sort(),
  };
}

/** Parses the shell-style variable assignments of os-release(5). */
const parseOsRelease = (lines: readonly string[]): ReadonlyMap<string, string> =>
  new Map(
    lines
      .map((line) => /^([A-Z_]+)=(?:"(.*)"|'(.*)'|(.*))$/.exec(line))
      .filter((match) => match !== null)
      .map(([, name, double, single, plain]) => [name!, double ?? single ?? plain ?? ""] as const),
  );

function describeOs(values: ReadonlyMap<string, string>) {
  const name = nameOrEmpty(values.get("ID"));
  const distributionIds = [name.toLowerCase(), ...(values.get("ID_LIKE") ?? "").split(" ")];
  return {
    family:
      osFamilies.find(([, members]) => members.some((member) => distributionIds.includes(member)))?.[0] ??
      name,
    name,
    version: nameOrEmpty(values.get("VERSION_ID")),
    major: Number.parseInt(values.get("VERSION_ID") ?? "", 10) || 0,
    codename: nameOrEmpty(values.get("VERSION_CODENAME")),
  };
}

/** The IDs in each family. A derivative is listed only if its os-release file may lack `ID_LIKE`. */
const osFamilies: readonly (readonly [string, readonly string[]])[] = [
  ["debian", ["debian", "ubuntu", "devuan", "deepin"]],
  ["rhel", ["rhel", "fedora", "centos", "openeuler", "kylin"]],
  ["suse", ["suse", "opensuse", "sles"]],
  ["alpine", ["alpine"]],
  ["arch", ["arch", "archlinux"]],
];

/**
 * Checks whether a mount is a FUSE file system mounted by a non-root user. These mounts are not trusted, because the
 * user can fake the device name (`fsname` in mount.fuse3(8)).
 */
const isUserMount = (line: string): boolean =>
  /^[^ ]+ [^ ]+ fuse(?:\.[^ ]*)? [^ ]*\buser_id=[1-9]/.test(line);

/** Parses the mount table and returns the last mount for each path, because a later mount hides an earlier one. */
const parseMounts = (lines: readonly string[]) => [
  ...new Map(
    lines
      .filter((line) => !isUserMount(line))
      .map(parseMountLine)
      .map((one) => [one.path, one]),
  ).values(),
];

/**
 * Parses the device, path and type from a line of `/proc/mounts`, in which whitespace is escaped in octal (proc(5)).
 */
function parseMountLine(line: string) {
  const [device = "", path = "", type = ""] = line
    .split(" ")
    .map((field) =>
      field.replace(/\\([0-7]{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8))),
    );
  return { path, device, type };
}
