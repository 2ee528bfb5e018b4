/**
 * @module Parses the output of `facts.sh`.
 */

import { groupBy, type PartialValues, ResponseError } from "../../framework/index.ts";
import { hardwareFacts } from "./hardware.ts";
import { networkFacts } from "./network.ts";
import type { FactsSettings } from "./schema.ts";
import { isName, nameOrEmpty } from "./syntax.ts";

/** @throws ResponseError when it is no such answer */
export function parseFacts(answer: string): PartialValues<FactsSettings> {
  const byWord = groupBy(answer.matchAll(/(?<=^|\n)(\S+?):? +([^\n]*)/g), ([, word]) => word);
  const reported = (word: string) => (byWord.get(word) ?? []).map(([, , rest]) => rest!.trim());
  const text = (word: string) => reported(word)[0] ?? "";
  const [hostname = "", kernel, architecture = ""] = text("uname").split(" ");
  if (kernel === undefined || !byWord.has("reboot"))
    throw new ResponseError("could not be read because the host returned an incomplete response");
  const timezone = text("timezone").replace(/^.*\/zoneinfo\/(?:posix\/)?/, "");
  return {
    os: operatingSystem(reported("os")),
    kernel: nameOrEmpty(kernel),
    architecture: nameOrEmpty(architecture),
    hostname: nameOrEmpty(hostname),
    fqdn: nameOrEmpty(text("fqdn")) || nameOrEmpty(hostname),
    ...hardwareFacts(reported),
    ...networkFacts(reported),
    mounts: mounts(reported("mount")),
    package_manager: nameOrEmpty(text("package_manager")),
    init_system: nameOrEmpty(text("init_system")),
    machine_id: nameOrEmpty(text("machine_id")),
    reboot_required: text("reboot") === "required",
    selinux: text("selinux") === "" ? "disabled" : text("selinux") === "1" ? "enforcing" : "permissive",
    timezone: timezone.split("/").every(isName) ? timezone : "",
    logged_in_users: [...new Set(reported("who").map((line) => line.split(/\s/, 1)[0]!))].sort(),
  };
}

/** os-release(5): assignments as a shell has them. */
function operatingSystem(lines: readonly string[]) {
  const values = new Map(
    lines
      .map((line) => /^([A-Z_]+)=(?:"(.*)"|'(.*)'|(.*))$/.exec(line))
      .filter((match) => match !== null)
      .map(([, name, double, single, plain]) => [name!, double ?? single ?? plain ?? ""] as const),
  );
  const name = nameOrEmpty(values.get("ID"));
  const kin = [name, ...(values.get("ID_LIKE") ?? "").split(" ")];
  return {
    family: families.find(([, members]) => members.some((member) => kin.includes(member)))?.[0] ?? name,
    name,
    version: nameOrEmpty(values.get("VERSION_ID")),
    major: Number.parseInt(values.get("VERSION_ID") ?? "", 10) || 0,
    codename: nameOrEmpty(values.get("VERSION_CODENAME")),
  };
}

const families: readonly (readonly [string, readonly string[]])[] = [
  ["debian", ["debian", "ubuntu"]],
  ["rhel", ["rhel", "fedora", "centos"]],
  ["suse", ["suse", "opensuse", "sles"]],
  ["alpine", ["alpine"]],
  ["arch", ["arch", "archlinux"]],
];

/** Any user can mount a FUSE file system, and give it the name of any device: mount.fuse3(8), `fsname`. */
const isUserMount = (line: string): boolean =>
  /^[^ ]+ [^ ]+ fuse(?:\.[^ ]*)? [^ ]*\buser_id=[1-9]/.test(line);

/** One for each path: a later mount hides an earlier one. */
const mounts = (lines: readonly string[]) => [
  ...new Map(
    lines
      .filter((line) => !isUserMount(line))
      .map(mount)
      .map((one) => [one.path, one]),
  ).values(),
];

/** proc(5): device, path, type, with blanks in octal. */
function mount(line: string) {
  const [device = "", path = "", type = ""] = line
    .split(" ")
    .map((field) =>
      field.replace(/\\([0-7]{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8))),
    );
  return { path, device, type };
}
