/**
 * @module Guards the configuration of the network and the firewall. A plan checks the files with their programs, and
 * a new login follows each handler or step that may load them (rule C27).
 */
import {
  checkerCrashStatus,
  closesLogin,
  lines,
  listCheckErrors,
  mayBlockPort,
  type NetworkService,
  networkServices,
  parseConnection,
  type Script,
  type Sections,
  script,
} from "../../framework/index.ts";
import { findNewErrors, type Guard } from "./guard.ts";
import { watchFiles } from "./startup.ts";

/** A later step may add a missing file, or a definition in another file. */
const listErrors = (sections: Sections, services: readonly NetworkService[]): readonly string[] =>
  services
    .flatMap(({ name }) => sections.all(`errors of ${name}`))
    .flatMap(listCheckErrors)
    .filter((line) => !/File not found|No such file|unknown identifier|not defined/.test(line));

const inspectService = ({ name, check }: NetworkService): Script | readonly [] =>
  check
    ? script`c3x_verdict=$(chroot "$c3x_root/" sh -c ${check.text} 2>&1 </dev/null) || {
  [ $? != ${checkerCrashStatus} ] || c3x_section ${`crash of ${name}`}
  c3x_section ${`errors of ${name}`} "$c3x_verdict"
}`
    : [];

/** Adds the checks of the services' programs to a guard. A program that crashes on the old files counts as unavailable. */
function withChecks(guard: Guard, services: readonly NetworkService[]): Guard {
  return {
    ...guard,
    protects: "network",
    inspect: lines([guard.inspect, ...services.flatMap(inspectService)]),
    compare(change) {
      const text = `After this step, a program rejects ${guard.subject}.`;
      const available = services.filter(({ name }) => !change.before.has(`crash of ${name}`));
      const errors = findNewErrors(change, text, (sections) => listErrors(sections, available));
      return errors.length > 0 ? errors : guard.compare(change);
    },
  };
}

const managers = networkServices.filter(({ type }) => type === "network");
const firewalls = networkServices.filter(({ type }) => type === "firewall");
const rulesets = firewalls.flatMap(({ rulesets = [] }) => rulesets);

const networkGuard = watchFiles(
  "the network configuration",
  "make the host unreachable once it is loaded",
  managers.flatMap(({ paths }) => paths),
);

const firewallGuard: Guard = {
  subject: "the stored firewall rules",
  paths: firewalls.flatMap(({ paths }) => paths),
  protects: "network",
  // nft rejects a rule for an interface that does not exist.
  needsDevices: true,
  inspect: script`for c3x_path in ${rulesets}; do
  c3x_section ruleset
  chroot "$c3x_root/" grep -Ev '^[[:space:]]*(#|$)' "$c3x_path" 2>/dev/null
done`,
  compare({ before, after, login }) {
    if (login === undefined) return [];
    const connection = parseConnection(before);
    const port = connection?.serverPort ?? login.port;
    return rulesets.flatMap((path, i) => {
      const [old = [], rules = []] = [before, after].map((one) => one.all("ruleset")[i]?.split("\n"));
      if (rules.join() === old.join()) return [];
      const isClosed = closesLogin(path, rules, connection) && !closesLogin(path, old, connection);
      const text = `The new rules in ${path} do not ${isClosed ? "" : "clearly "}accept connections to port ${port}, which Conn3x uses.`;
      return isClosed || mayBlockPort(rules, port) ? { type: isClosed ? "lockout" : "unverified", text } : [];
    });
  },
};

/** The guards of the network and of the firewall. */
export const networkGuards: readonly Guard[] = [
  withChecks(networkGuard, managers),
  withChecks(firewallGuard, firewalls),
];
