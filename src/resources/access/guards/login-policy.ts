/** @module Guards the PAM and TCP wrapper settings that decide whether a login or privilege escalation is allowed. */
import { listSensitivePaths, raw, type Sections, script } from "../../framework/index.ts";
import { type Guard, hasChanged, type InspectedChange, listChangedLines } from "./guard.ts";

const pamFiles = listSensitivePaths("loginPam");
const otherPamFiles = listSensitivePaths("otherPam");
/** pam_env(8) also reads `~/.pam_environment`. That file and `pam_env.conf` accept the form `PATH DEFAULT=/opt/bin`. */
const environmentFiles = listSensitivePaths("environment");
const pathPattern = "^[[:space:]]*(export )?PATH[=[:space:]]";
const accessFiles = listSensitivePaths("clientLists");

/** Matches a limit (limits.conf(5)) that forbids sudo or logins, or that is too low to start a shell. */
const blockingLimit =
  /\s(?:nonewprivs\s+1|max(?:sys)?logins\s+[01]|(?:nproc|nofile)\s+\d{1,2}|(?:as|data)\s+\d{1,5})\b/;

const omitsUsrBin = (pathLine: string): boolean =>
  pathLine.trim() !== "" && !/[="':]\/usr\/bin\/?(?:[:"'\s]|$)/.test(pathLine);

/** Returns the PAM rules that can deny a login. An optional session rule cannot, unless a jump counts it (pam.conf(5)). */
const listDecisivePamRules = (sections: Sections): readonly string[] =>
  sections.lines("pam").filter((rule, i, rules) => {
    const isCounted = rules.slice(0, i).some((jump, j) => j + Number(/\[.*=(\d+).*\]/.exec(jump)?.[1]) >= i);
    return !/^\s*-?password\s/.test(rule) && (isCounted || !/^\s*-?session\s+optional\s/.test(rule));
  });

/** Matches a rule whose daemon list can include the SSH server, by name, port or wildcard. See hosts_access(5). */
const sshRule = /^[^:]*(?:ssh|dropbear|[*?]|\b(?:ALL|KNOWN|\d+)\b)/i;

/** Returns the rules of the TCP wrappers and of pam_access(8) that can apply to SSH. In each list, the first match wins. */
function listAccessRules(sections: Sections) {
  const [allow = [], deny = [], pam = []] = sections.all("access").map((text) =>
    text
      .replaceAll("\\\n", "")
      .split("\n")
      .filter((rule) => rule !== ""),
  );
  const wrappers = [...allow, ...deny.map((rule) => `${rule}: deny`)].filter((rule) => sshRule.test(rule));
  return [wrappers, pam];
}

const isDenial = (rule: string): boolean => /^\s*-|:\s*(?:deny|twist|aclexec)\b/i.test(rule);

/** Checks whether a change adds a rule that denies access, or removes an exception that preceded such a rule. */
function restrictsAccess({ before, after }: InspectedChange): boolean {
  const previous = listAccessRules(before);
  return listAccessRules(after).some((rules, list) =>
    rules.some((rule, i) => {
      if (!isDenial(rule)) return false;
      const old = previous[list]!;
      const exceptions = old.slice(0, old.indexOf(rule)).filter((one) => !isDenial(one));
      return !old.includes(rule) || exceptions.some((one) => !rules.slice(0, i).includes(one));
    }),
  );
}

/** The guard of the login policy. Only a real login can evaluate it, so the plan reports every relevant change. */
export const loginPolicyGuard: Guard = {
  subject: "the login policy",
  paths: listSensitivePaths("loginPam", "otherPam", "clientLists", "environment", "limits"),
  discover: raw(`[ -z "$c3x_home" ] || printf '%s\\n' "$c3x_home/.pam_environment" | c3x_guard`),
  protects: "login",
  inspect: script`c3x_print_settings pam ${pamFiles}
c3x_print_settings other-pam ${otherPamFiles}
c3x_print_checksums environment-files ${environmentFiles} "$c3x_home/.pam_environment"
for c3x_file in ${environmentFiles} "$c3x_home/.pam_environment"; do
  c3x_section login-path
  [ ! -f "$c3x_file" ] || c3x_as_login grep -E ${pathPattern} "$c3x_file" 2>/dev/null </dev/null | tail -n 1
done
for c3x_path in ${accessFiles}; do c3x_print_settings access "$c3x_path"; done
c3x_print_settings limits /etc/security/limits.conf /etc/security/limits.d/*.conf`,
  compare(change) {
    const { before, after, login } = change;
    if (login === undefined) return [];
    const domains = ["*", login.user, ...(after.get("groups") ?? "").split(" ").map((group) => `@${group}`)];
    const blocksLogin = (line: string) =>
      after.lines("limits").includes(line) &&
      blockingLimit.test(line) &&
      (domains.includes(line.trim().split(/\s/)[0]!) || /^\s*\S*[:%]/.test(line));
    const changes = {
      "the PAM configuration of sshd or sudo":
        listDecisivePamRules(before).join() !== listDecisivePamRules(after).join(),
      "the PAM configuration of su or doas":
        login.user !== "root" && login.sudo === undefined && hasChanged(change, "other-pam"),
      "PATH to a value without /usr/bin": after
        .all("login-path")
        .some((line, i) => line !== before.all("login-path")[i] && omitsUsrBin(line)),
      "the list of clients that may log in": restrictsAccess(change),
      [`a resource limit of ${login.user}`]: listChangedLines(change, "limits").some(blocksLogin),
    };
    return Object.entries(changes).flatMap(([subject, isChanged]) =>
      isChanged
        ? [{ type: "unverified", text: `This step changes ${subject}, which can block the login.` }]
        : [],
    );
  },
};
