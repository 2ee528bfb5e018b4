/** @module Guards sshd's configuration, including the files that it includes and its host keys. */
import { listSensitivePaths, parseConnection, raw, type Sections } from "../../framework/index.ts";
import { getListeningPorts, mainFile } from "../sshd/config.ts";
import { findBlockingKeywords } from "../sshd/lockout.ts";
import {
  findNewErrors,
  type Guard,
  type GuardFinding,
  hasChanged,
  type InspectedChange,
  listChangedLines,
} from "./guard.ts";
import inspectSshd from "./sshd.sh";

/** The guard of sshd's configuration. */
export const sshdGuard: Guard = {
  subject: "the configuration of sshd",
  paths: listSensitivePaths("sshdConfiguration", "sshdSeparation"),
  discover: raw(`{ c3x_list_includes include /etc/ssh 3 ${mainFile}
c3x_dump_sshd | sed -En 's,^(hostkey|hostcertificate|trustedusercakeys|revokedkeys) /,/,p'; } | c3x_guard`),
  protects: "login",
  hasValidator: true,
  inspect: raw(inspectSshd),
  compare(change) {
    // sshd checks its directory last, and the directory is missing while the service is stopped. That error must not
    // undo the repair of a configuration that has stopped the service.
    const isRelevant = (line: string) =>
      !change.before.has("sshd-errors") || !line.includes("privilege separation directory");
    const errors = findNewErrors(change, "sshd rejects its configuration after this step.", (sections) =>
      listErrors(sections).filter(isRelevant),
    );
    return errors.length > 0 ? errors : findLockouts(change);
  },
};

/** sshd quotes the lines that it rejects, and they can come from a private file. Only plain words are kept. */
const hideFileContent = (message: string): string =>
  message.replace(/(?<= line \d+: .*)\S+/g, (word) => (/^"?[\w.,-]{1,32}"?[:.]?$/.test(word) ? word : "…"));

const listErrors = (sections: Sections): readonly string[] =>
  sections
    .lines("sshd-errors")
    .map((line) => hideFileContent(line.trim()))
    .filter((line) => !/terminating, \d+ bad|Deprecated option|^@|^$/.test(line));

/** The output of `sshd -T` is itself a valid configuration file. */
const toConfig = (sections: Sections) => new Map([[mainFile, sections.lines("sshd-settings")]]);

/** Returns the ports that sshd's configuration selects. */
export const listConfiguredPorts = (sections: Sections): readonly number[] =>
  getListeningPorts(toConfig(sections));

/** Checks whether a change replaces or removes a host key, which clients may have pinned. */
export const replacesHostKey = ({ before, after }: InspectedChange): boolean =>
  before.lines("host-keys").some((key) => !after.lines("host-keys").includes(key));

/** Checks whether sshd must be restarted before a new login can test a change to its configuration. */
export const changesSshdSettings = (change: InspectedChange): boolean =>
  hasChanged(change, "sshd-settings") || hasChanged(change, "sshd-errors");

/** Matches the settings that can block a login in ways that depend on the client, the network or other programs. */
const riskySetting =
  /^(?:authenticationmethods|authorized(?:keyscommand|principals)\w*|chrootdirectory|ciphers|macs|\w+algorithms|addressfamily|requiredrsasize|pubkeyauthoptions|refuseconnection|revokedkeys|trustedusercakeys|usepam|(?:maxauthtries|maxsessions)(?= [01]$)|(?:allow|deny)users(?= .*@))(?= )/;

function findLockouts(change: InspectedChange): readonly GuardFinding[] {
  const { before, after, login } = change;
  if (login === undefined || after.lines("sshd-settings").length === 0) return [];
  const listBlocking = (sections: Sections) =>
    findBlockingKeywords(toConfig(sections), login, (sections.get("groups") ?? "").split(" "));
  const blocking = listBlocking(after).filter((keyword) => !listBlocking(before).includes(keyword));
  const port = parseConnection(before)?.serverPort ?? login.port;
  const ports = listConfiguredPorts(after);
  const isMoving = listConfiguredPorts(before).includes(port) && !ports.includes(port);
  const lockouts = [
    ...blocking.map((keyword) => `Conn3x logs in as ${login.user}, and ${keyword} would block that login.`),
    ...(isMoving
      ? [
          `Conn3x logs in on port ${port}, but sshd will listen on ${ports.join(", ")} instead. Conn3x will switch to the new port. Set the new port in the ssh settings before the next run.`,
        ]
      : []),
    ...(replacesHostKey(change)
      ? ["This step replaces or removes a host key. Update host_key or known_hosts before the next run."]
      : []),
  ];
  if (lockouts.length > 0) return lockouts.map((text) => ({ type: "lockout", text }));
  const listAddresses = (sections: Sections) =>
    sections.lines("sshd-settings").flatMap((line) => /^listenaddress (.*):\d+/.exec(line)?.[1] ?? []);
  const risky = new Set([
    ...listChangedLines(change, "sshd-settings").flatMap((line) => riskySetting.exec(line)?.[0] ?? []),
    ...(listAddresses(before).every((one) => listAddresses(after).includes(one)) ? [] : ["listenaddress"]),
    ...(hasChanged(change, "sshd-files") ? ["a file that sshd reads during a login"] : []),
  ]);
  const text = `This step changes ${[...risky].join(", ")}, which can make sshd refuse the login.`;
  return risky.size === 0 ? [] : [{ type: "unverified", text }];
}
