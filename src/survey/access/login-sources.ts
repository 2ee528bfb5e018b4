/** @module Finds the places from which a host takes keys and accounts, including those that Conn3x cannot list. */
import { parseSshOption } from "../../resources/index.ts";
import type { AccessFacts } from "../read/access-query.ts";

/** The settings with which sshd admits a key that is in no key file, unless they are `none` or `no`. */
const unlistedSettings = ["AuthorizedKeysCommand", "TrustedUserCAKeys", "HostbasedAuthentication"];

/** Matches a command line of sshd that overrides its files, as EC2 Instance Connect does. */
const overridingCommand = / -f| -o *(?:AuthorizedKeys|TrustedUser|Hostbased)/i;

const wildcard = /[*?[]/;

/** Returns the values of an sshd setting for root, and those in all Match blocks. */
const listValues = ({ sections }: AccessFacts, keyword: string): readonly string[] =>
  [...sections.lines("sshd"), ...sections.lines("sshd-files")].flatMap((line) => {
    const option = parseSshOption(line);
    return option?.keyword === keyword.toLowerCase() && !/^no(?:ne)?(?:\s|$)/i.test(option.value)
      ? option.value
      : [];
  });

/** Returns every pattern of `AuthorizedKeysFile` that can apply to some login. sshd expands `~` to the home of root. */
export const listKeyPatterns = (facts: AccessFacts): readonly string[] =>
  listValues(facts, "AuthorizedKeysFile")
    .flatMap((value) => value.replace(/\s#.*/, "").match(/(?:"[^"]*"|'[^']*'|\\ |\S)+/g) ?? [])
    .map((word) =>
      word.replace(/["']|\\(?= )/g, "").replace(/^~(?=\/)/, facts.accounts.users.get("root")?.home ?? ""),
    );

/** Describes the sources that can admit a key which is in none of the local accounts' key files. */
export function listOtherKeySources(facts: AccessFacts): readonly string[] {
  const { sections } = facts;
  return [
    ...unlistedSettings.flatMap((keyword) =>
      listValues(facts, keyword).map((value) => `${keyword} ${value}`),
    ),
    ...listKeyPatterns(facts).flatMap((pattern) =>
      wildcard.test(pattern) ? `AuthorizedKeysFile ${pattern}` : [],
    ),
    ...sections
      .all("sshd-command")
      .flatMap((command) =>
        overridingCommand.test(command)
          ? `the options of ${command.replace(/^sshd: | \[listener\].*/gs, "").trim()}`
          : [],
      ),
    ...(sections.hasProgram("sshd") && !sections.get("sshd")
      ? ['the settings of sshd, because "sshd -T" has failed']
      : []),
    ...listDirectoryServices(facts, "passwd"),
    ...sections
      .lines("present")
      .flatMap((path) => (/\.(?:user|identity)$/.test(path) ? `the systemd user in ${path}` : [])),
  ];
}

/** Describes the sources of privileges and passwords that Conn3x does not evaluate. */
export const listOtherPrivilegeSources = (facts: AccessFacts): readonly string[] => [
  ...listDirectoryServices(facts, "group"),
  ...facts.sections
    .lines("present")
    .flatMap((path) =>
      /doas|krb5/.test(path) ? `${path.includes("doas") ? "doas" : "Kerberos"} (${path})` : [],
    ),
  // Either lets a user who is not a member join the group (gshadow(5)).
  ...facts.sections
    .lines("/etc/gshadow")
    .flatMap((line) =>
      /^[^:]+:(?:\$|[^:]*:[^:])/.test(line)
        ? `the password or administrators of the group ${line.split(":")[0]}`
        : [],
    ),
];

/** Red Hat systems name `sss` even if SSSD has no configuration. `compat` consults NIS only for the lines with a plus sign. */
function listDirectoryServices({ sections }: AccessFacts, database: "passwd" | "group"): readonly string[] {
  const line =
    sections.lines("/etc/nsswitch.conf").find((one) => one.trimStart().startsWith(`${database}:`)) ?? "";
  const isUnused = (service: string): boolean =>
    ["files", "systemd"].includes(service) ||
    (service === "sss" && !sections.get("present")!.includes("/sssd/")) ||
    (service === "compat" && !/^\+/m.test(sections.get(database) ?? ""));
  return (line.replace(/^[^:]*:|#.*|\[[^\]]*\]/g, " ").match(/\S+/g) ?? []).flatMap((service) =>
    isUnused(service) ? [] : `the directory service ${service} (/etc/nsswitch.conf)`,
  );
}
